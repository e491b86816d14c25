import { shellQuote } from './quote.ts';

/** Returns the command that sets an environment variable in the platform's shell: PowerShell on Windows. */
export function setVariable(name: string, value: string, platform = process.platform): string {
  if (platform !== 'win32') return `export ${name}=${shellQuote(value)}`;
  // PowerShell also ends a string at typographic quotes.
  return `$env:${name} = '${value.replace(/['\u2018-\u201b]/g, '$&$&')}'`;
}
