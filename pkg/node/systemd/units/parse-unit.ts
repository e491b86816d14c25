import { type DirectiveName, directives, findDirective } from './directives.ts';
import { expandSpecifiers, isAssignment, parseCommand, splitWords } from './syntax.ts';
import { isMask, type UnitFile } from './unit-files.ts';
import { isHarmless, isKnownToSystemd } from './unsupported.ts';

/** A service's files, and the settings that result from them. */
export interface Unit {
  /** Without ".service". */
  readonly name: string;
  readonly loadState: 'loaded' | 'not-found' | 'masked' | 'bad-setting';
  /** The main file, followed by the drop-ins. */
  readonly files: readonly UnitFile[];
  readonly settings: Readonly<Partial<Record<DirectiveName, readonly string[]>>>;
  readonly warnings: readonly string[];
}

/** Returns the value of a directive that is not a list, or else its default or ''. */
export function settingValue(unit: Unit, directive: DirectiveName): string {
  const fallback = directive === 'Description' ? `${unit.name}.service` : directives[directive].default;
  return unit.settings[directive]?.at(-1) ?? fallback ?? '';
}

export function settingList(unit: Unit, directive: DirectiveName): readonly string[] {
  return unit.settings[directive] ?? [];
}

interface Statement {
  readonly text: string;
  /** "FILE:LINE" */
  readonly location: string;
}

/** Drops comments and empty lines, and joins the lines that end with a backslash. */
function* statements(file: UnitFile): Generator<Statement> {
  // `trim` also removes a byte order mark. The empty line ends a continuation at the end of the file.
  const lines = [...file.text.replaceAll('\0', '\n').split(/\r\n?|\n/), ''].map((line) => line.trim());
  let start = '';
  for (const [index, line] of lines.entries()) {
    if (/^[#;]/.test(line)) continue;
    if (line.replaceAll('\\\\', '').endsWith('\\')) {
      start += `${line.slice(0, -1)} `;
      continue;
    }
    const text = `${start}${line}`.trim();
    start = '';
    if (text !== '') yield { text, location: `${file.path}:${index + 1}` };
  }
}

function commandError(line: string): string | undefined {
  if (!splitWords(line).isBalanced) return `Unbalanced quoting: ${line}`;
  const { prefixes, program } = parseCommand(line);
  const isRelativePath = program.indexOf('/') > 0;
  if (program === '' || isRelativePath) return `Neither a valid executable name nor an absolute path: ${program}`;
  return /[@:]/.test(prefixes) ? 'The prefixes "@" and ":" are not supported on this node.' : undefined;
}

function environmentWarnings(line: string): readonly string[] {
  const { words, isBalanced } = splitWords(line);
  const invalidWords = words.filter((word) => !isAssignment(word));
  const warnings = invalidWords.map((word) => `Invalid environment assignment, ignoring: ${word}`);
  return isBalanced ? warnings : [...warnings, `Invalid syntax, ignoring: ${line}`];
}

function startCommandsError(unit: Unit): string | undefined {
  const { length } = settingList(unit, 'ExecStart');
  if (length === 0) return 'Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing.';
  if (length === 1 || settingValue(unit, 'Type') === 'oneshot') return undefined;
  return 'Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.';
}

interface Draft extends Unit {
  loadState: Unit['loadState'];
  readonly settings: Partial<Record<DirectiveName, readonly string[]>>;
  readonly warnings: string[];
  /** The errors about the settings that only systemd supports, by key. A later line can take such a setting back. */
  readonly refusals: Map<string, string>;
}

/** Applies "KEY=VALUE", and returns the warnings about it. */
function applyAssignment(
  draft: Draft,
  section: string,
  { text, location }: Statement,
  hostname: string,
): readonly string[] {
  const separator = text.indexOf('=');
  if (section === '') return ['Assignment outside of section. Ignoring.'];
  if (separator < 1) return ["Missing '=', ignoring line."];
  const key = text.slice(0, separator).trim();
  const rawValue = text.slice(separator + 1).trim();
  const directive = findDirective(section, key);
  const refuse = (): readonly string[] => {
    draft.refusals.set(key, `${location}: ${key}=${rawValue} is not supported on this node. Remove it. Refusing.`);
    return [];
  };
  const notInstalled = `${key}=${rawValue} is not supported by "systemctl enable" on this node, ignoring.`;
  const replacesEarlierLines = directive !== undefined && directives[directive].isList !== true;
  if (rawValue === '' || replacesEarlierLines) draft.refusals.delete(key);
  if (directive === undefined) {
    if (isHarmless(key, rawValue) || section.startsWith('X-')) return [];
    if (section === 'Install') return [notInstalled];
    if (!isKnownToSystemd(key)) return [`Unknown key '${key}' in section [${section}], ignoring.`];
    return rawValue === '' ? [] : refuse();
  }
  if (rawValue === '') {
    draft.settings[directive] = [];
    return [];
  }
  const expanded = expandSpecifiers(rawValue, draft.name, hostname);
  const value = expanded === undefined ? undefined : directives[directive].normalize(expanded, draft.name);
  if (value === undefined) {
    if (section === 'Install') return [notInstalled];
    const isOnlyText = directive === 'Description' || directive === 'Documentation';
    const isUnsupported = expanded === undefined ? !isOnlyText : directives[directive].unsupported?.test(expanded);
    return isUnsupported === true ? refuse() : [`${key}=${rawValue} is invalid, ignoring.`];
  }
  draft.settings[directive] = [...settingList(draft, directive), value];
  if (directive === 'Environment') return environmentWarnings(value);
  const error = directive.startsWith('Exec') ? commandError(value) : undefined;
  if (error === undefined) return [];
  draft.loadState = 'bad-setting';
  return [error];
}

function applyFile(draft: Draft, file: UnitFile, hostname: string): void {
  let section = '';
  for (const statement of statements(file)) {
    const { text, location } = statement;
    if (/^\[.*\]$/.test(text)) {
      section = text.slice(1, -1);
      continue;
    }
    const warnings = applyAssignment(draft, section, statement, hostname);
    draft.warnings.push(...warnings.map((warning) => `${location}: ${warning}`));
  }
}

export function parseUnit(name: string, files: readonly UnitFile[], hostname: string): Unit {
  const draft: Draft = { name, loadState: 'loaded', files, settings: {}, warnings: [], refusals: new Map() };
  if (files[0] === undefined) return { ...draft, loadState: 'not-found' };
  if (isMask(files[0])) return { ...draft, loadState: 'masked' };
  for (const file of files) applyFile(draft, file, hostname);
  if (draft.refusals.size > 0) {
    return { ...draft, loadState: 'bad-setting', warnings: [...draft.warnings, ...draft.refusals.values()] };
  }
  const error = files.find((file) => file.readError !== undefined)?.readError ?? startCommandsError(draft);
  if (error === undefined) return draft;
  return { ...draft, loadState: 'bad-setting', warnings: [...draft.warnings, `${name}.service: ${error}`] };
}
