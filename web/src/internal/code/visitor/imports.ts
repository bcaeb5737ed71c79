/** A Worker has no import map, so the name of a package is replaced in the text of who imports it. */

import tokensOf from 'js-tokens';

const BLANK = /^(WhiteSpace|LineTerminatorSequence|\w+Comment)$/;
/** The tokens before a module's name: `from`, `import`, `import(`; not `Buffer.from(`, nor a method called `import`. */
const IMPORTING = /(?<!\.) (from|import|import \()$/;

/** Its lines stay where they are. What is no JavaScript passes, for the browser to say what is wrong with it. */
export function withImportsAt(source: string, name: string, address: string): string {
  const literals = ["'", '"', '`'].map(quote => quote + name + quote);
  let before = ['', '', ''];
  let linked = '';
  for (const { type, value } of tokensOf(source)) {
    linked += literals.includes(value) && IMPORTING.test(before.join(' ')) ? JSON.stringify(address) : value;
    if (!BLANK.test(type)) before = [...before.slice(1), value];
  }
  return linked;
}
