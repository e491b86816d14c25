/** Quotes a string as a single POSIX shell argument. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Quotes an argument only if a shell requires it. Use it for commands that are shown to the user. */
export function shellArgument(word: string): string {
  return /^[\w./=:@+-]+$/.test(word) ? word : shellQuote(word);
}

/** Quotes a path for a Windows batch file. */
export function batchQuote(file: string): string {
  return `"${file.replaceAll('%', '%%')}"`;
}
