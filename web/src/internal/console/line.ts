/** A typed line in words, as a shell would part it: blanks outside of quotes, and a backslash before what stands for itself. */

/** Input methods and phones put these where a shell wants others. Never within quotes, where text is meant. */
const MEANT: Record<string, string> = {
  '\u3000': ' ',
  '\u00a0': ' ',
  '“': '"',
  '”': '"',
  '„': '"',
  '＂': '"',
  '‘': "'",
  '’': "'",
  '，': ',',
  '、': ',',
  '：': ':',
  '＝': '=',
  '；': ';',
  '－': '-',
  '｜': '|',
};

export interface Word {
  text: string;
  /** Where it begins and ends in the line. */
  start: number;
  end: number;
  /** `|` between commands. */
  isPipe?: true;
}

export function wordsOf(line: string): Word[] {
  const words: Word[] = [];
  let word: Word | undefined;
  let quote = '';
  for (let at = 0; at < line.length; at++) {
    const character = quote ? closing(line[at]!, quote) : (MEANT[line[at]!] ?? line[at]!);
    if (!quote && /[\s|]/.test(character)) {
      word = undefined;
      if (character === '|') words.push({ text: '|', start: at, end: at + 1, isPipe: true });
      continue;
    }
    if (!word) words.push((word = { text: '', start: at, end: at }));
    if (quote) {
      if (character === quote) quote = '';
      else
        word.text += character === '\\' && quote === '"' && /["\\]/.test(line[at + 1] ?? '') ? line[++at] : character;
    } else if (character === '"' || character === "'") quote = character;
    else if (character === '\\' && at + 1 < line.length) word.text += line[++at];
    else word.text += character;
    word.end = at + 1;
  }
  // Phones make one dash of two.
  for (const each of words) if (/[–—]/.test(line[each.start]!)) each.text = each.text.replace(/^[–—]+/, '--');
  return words;
}

/** What is to be typed for a word of that text. */
export function escaped(text: string): string {
  return text.replace(/[^]/g, (character, at: number) =>
    /[\s|"'\\]/.test(character) || character in MEANT || (at === 0 && /[–—]/.test(character))
      ? `\\${character}`
      : character,
  );
}

/** A quote that was opened by a key may be closed by the input method's, and the other way round. */
function closing(character: string, quote: string): string {
  return MEANT[character] === quote ? quote : character;
}
