import { Failure, rejectIf, unsupported } from './failure.ts';
import type { Flags } from './flags/flags.ts';
import { logLine } from './output/log-line.ts';
import type { RequestSettings, ExtendedTerminal } from './terminal.ts';

/** From this level on, upstream logs its requests. Higher levels add headers and bodies. */
const requestLogLevel = 6;

/** Percent-encodes what a header name cannot contain. */
function headerKey(key: string): string {
  return key.replace(/[^\w!#$&'*+.^`|~-]+/g, (text) =>
    encodeURIComponent(text).replaceAll('(', '%28').replaceAll(')', '%29'),
  );
}

function impersonationHeaders(flags: Flags): RequestSettings['headers'] {
  const headers: Record<string, string[]> = {};
  const add = (name: string, value: string): void => void (headers[`impersonate-${name}`] ??= []).push(value);
  if (flags.isSet('as-uid')) add('uid', flags.text('as-uid', ''));
  for (const group of flags.all('as-group')) add('group', group);
  for (const extra of flags.all('as-user-extra')) {
    const at = extra.indexOf('=');
    rejectIf([at < 1, `--as-user-extra must have the form key=value: ${JSON.stringify(extra)}`]);
    add(`extra-${headerKey(extra.slice(0, at)).toLowerCase()}`, extra.slice(at + 1));
  }
  if (flags.isSet('as')) add('user', flags.text('as', ''));
  else if (Object.keys(headers).length > 0)
    throw new Failure('error: requesting uid, groups or user-extra without impersonating a user: add --as');
  return headers;
}

/** Applies -v and the impersonation flags. Returns the headers that the terminal does not add by itself. */
export function applyRequestFlags(flags: Flags, terminal: ExtendedTerminal): Readonly<Record<string, string>> {
  const [headers, level] = [impersonationHeaders(flags), flags.int('v', 0)];
  if (terminal.configureRequests !== undefined) {
    const log = (line: string): void => terminal.err(logLine(terminal, 'I', 'round_trippers.go:632', line));
    if (level > requestLogLevel)
      terminal.err(`Warning: this kubectl does not log headers or bodies; -v=${String(level)} logs the same as -v=6\n`);
    terminal.configureRequests({ headers, log: level >= requestLogLevel ? log : undefined });
    return {};
  }
  if (level >= requestLogLevel) throw unsupported('logging requests with -v', 'use -v=5 or less');
  if (Object.values(headers).some((values) => values.length > 1))
    throw unsupported('more than one --as-group, or --as-user-extra for a key,');
  return Object.fromEntries(Object.entries(headers).map(([name, [value = '']]) => [name, value]));
}
