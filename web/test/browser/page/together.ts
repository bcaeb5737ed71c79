/** The text of a function for the page, with the functions and classes of its file that it stands on. */
export function together(whole: Function, ...parts: Function[]): string {
  return `(() => { ${parts.join('\n')}\n return ${whole}; })()`;
}
