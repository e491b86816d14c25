/** Wraps lines at spaces. A word longer than the width is not split. */
export function wrapped(text: string, width: number): string {
  return text
    .split('\n')
    .map((line) => wrappedLine(line, width))
    .join('\n');
}

function wrappedLine(line: string, width: number): string {
  let [done, length] = ['', 0];
  for (const [, blanks = '', word = ''] of line.matchAll(/(\s*)(\S*)/g)) {
    if (length + blanks.length + word.length > width && word.length < width && length > 0) {
      done += `\n${word}`;
      length = word.length;
    } else {
      done += blanks + word;
      length += blanks.length + word.length;
    }
  }
  return done;
}

/** Also indents the last, empty line. */
export function indented(text: string, blanks: number): string {
  const indent = ' '.repeat(blanks);
  return indent + text.replaceAll('\n', `\n${indent}`);
}
