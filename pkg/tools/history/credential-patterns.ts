/** Finds credentials in commands and URLs by their surroundings, without knowing their values. */

const credentialName = '(?:pass|passwd|password|pwd|secret|token|(?:api|access|secret|private)[-_]?key)';
const shellWord = `("[^"]*"|'[^']*'|[^\\s&;"'-][^\\s&;]*)`;

/** Each pattern has two groups: what precedes the credential, and the credential. */
const generalPatterns: readonly RegExp[] = [
  // `--password=VALUE` or `PGPASSWORD='VALUE'`.
  new RegExp(`(${credentialName}=)("[^"]*"|'[^']*'|[^\\s&;"']+)`, 'gi'),
  // `--password VALUE` in a script.
  new RegExp(`((?:^|\\s)--[\\w-]{0,40}?${credentialName} +)${shellWord}`, 'gi'),
  // `postgres://user:VALUE@host`.
  /(:\/\/[^\s:/@]*:)([^\s/@]+)(?=@)/g,
];

/** `--password`, whose value is the next argument. */
const flagAlone = new RegExp(`^-[\\w-]*${credentialName}$`, 'i');

/** A flag that takes a password only in some programs. */
interface ShortFlag {
  readonly program: RegExp;
  readonly inScript: RegExp;
  /** Absent if the password must be in the same argument. */
  readonly alone?: RegExp;
}

const shortFlags: readonly ShortFlag[] = [
  { program: /mysql|mariadb/, inScript: new RegExp(`((?:^|\\s)-p)${shellWord}`, 'g') },
  { program: /(redis|valkey)-cli/, inScript: new RegExp(`(\\s-a +)${shellWord}`, 'g'), alone: /^-a$/ },
  { program: /\bcurl\b/, inScript: new RegExp(`(\\s(?:-u|--user) +)${shellWord}`, 'g'), alone: /^(-u|--user)$/ },
];

/** `programs` is a text with the names of the programs that may get this text as an argument. */
export function hideCredentials(text: string, programs: string, hide: (value: string) => string): string {
  const flags = shortFlags.filter(({ program }) => program.test(programs)).map(({ inScript }) => inScript);
  const replacement = (_: string, prefix: string, value: string): string => prefix + hide(value);
  return [...generalPatterns, ...flags].reduce((rest, pattern) => rest.replace(pattern, replacement), text);
}

/** Reports whether the argument after this one is a credential. */
export function precedesCredential(argument: string, programs: string): boolean {
  return (
    flagAlone.test(argument) || shortFlags.some(({ program, alone }) => alone?.test(argument) && program.test(programs))
  );
}
