/** Loaded when an expression is first used: it weighs more than all of the console. `budget.json` knows it by this file's name. */

export { RE2JS } from 're2js';
