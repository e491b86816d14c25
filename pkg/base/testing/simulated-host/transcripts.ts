// Runs transcripts: files of command lines, each followed by what it prints and does. See the README.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { linux, testWith } from '../host-features.ts';
import { simulatedHome, type SimulatedHost } from './simulated-host.ts';

export type TranscriptCommands = Readonly<Record<string, (args: readonly string[]) => unknown>>;
export type Mask = readonly [pattern: RegExp | string, replacement: string];

export interface TranscriptSuite {
  readonly host: SimulatedHost;
  /** Boots the host for one file. */
  readonly setUp: () => Promise<TranscriptCommands>;
  /** Abbreviations in the command lines, such as $STATE. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Hide what differs between runs. */
  readonly masks?: readonly Mask[];
}

const isUpdate = process.env['UPDATE'] === '1';

const commonMasks: readonly Mask[] = [
  [simulatedHome, '~'],
  [/ {2,}\d+\.\d s$/g, ''],
  [/\b\d+\.\d s\b/g, 'N s'],
];

/** Splits at spaces outside single quotes. Within quotes, \n is a line break. */
function splitWords(line: string): readonly string[] {
  const words = line.slice(2).match(/(?:[^\s']|'[^']*')+/g) ?? [];
  return words.map((word) => word.replaceAll("'", '').replaceAll('\\n', '\n'));
}

/** Returns the words of each command whose result a transcript of the directory shows. */
export function transcribedCommands(directory: string): readonly (readonly string[])[] {
  const lines = readdirSync(directory).flatMap((name) => readFileSync(path.join(directory, name), 'utf8').split('\n'));
  return lines.filter((line) => line.startsWith('$ ')).map(splitWords);
}

/** Lists the entries that were added (+), changed (~) or removed (-). */
export function changedEntries(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((name) => {
    if (!before.has(name)) return `+ ${name}`;
    if (!after.has(name)) return `- ${name}`;
    return before.get(name) === after.get(name) ? [] : `~ ${name}`;
  });
}

function hostCommands(host: SimulatedHost): TranscriptCommands {
  const { files, network, record } = host;
  const grep = ([pattern = '', ...names]: readonly string[]): void => {
    const lines = names.flatMap((name) =>
      files.exists(name) ? files.read(name).trimEnd().split('\n') : `${name} does not exist`,
    );
    for (const line of lines.filter((text) => new RegExp(pattern).test(text))) record(`| ${line}`);
  };
  return {
    grep,
    cat: (names) => grep(['', ...names]),
    ls: ([directory = '.']) => record(`| ${files.list(directory).join(' ')}`),
    find: ([directory = '.']) => [...files.contents(directory).keys()].forEach((name) => record(`| ${name}`)),
    write: ([file = '', text]) => files.write(file, text),
    replace: ([file = '', from = '', to = '']) => files.write(file, files.read(file).replaceAll(from, to)),
    install: (names) => names.forEach((name) => files.write(`/usr/bin/${name}`, '', 0o755)),
    cp: ([from = '', to = '']) => files.copy(from, to),
    rm: (names) => names.forEach((name) => files.remove(name)),
    cd: ([directory = simulatedHome]) => (files.workingDirectory = path.resolve(files.workingDirectory, directory)),
    export: ([name = '', value]) => (process.env[name] = value),
    unset: (names) => names.forEach((name) => delete process.env[name]),
    su: ([uid]) => (files.uid = Number(uid)),
    input: ([text = '']) => (host.input = text),
    terminal: () => (host.hasTerminal = true),
    listen: ([port]) => network.serve(Number(port)),
    unlisten: ([port]) => network.stopServing(Number(port)),
  };
}

async function replay(text: string, { host, setUp, variables = {}, masks = [] }: TranscriptSuite): Promise<string> {
  const commands = { ...hostCommands(host), ...(await setUp()) };
  const allMasks: readonly Mask[] = [[host.files.root, ''], ...commonMasks, ...masks];
  const masked = (line: string): string => allMasks.reduce((result, [from, to]) => result.replaceAll(from, to), line);
  const output: string[] = [];
  for (const line of text.split('\n').filter((each) => !each.startsWith('  '))) {
    output.push(line);
    if (!/^[$%] /.test(line)) continue;
    const [name = '', ...args] = splitWords(line.replace(/\$[A-Z]+/g, (name) => variables[name] ?? name));
    const command = commands[name];
    if (command === undefined) throw new Error(`unknown command in the transcript: ${line}`);
    host.lines = [];
    await command(args);
    const hasFailed = host.lines.some((result) => /^(exit|throws) /.test(result));
    if (line.startsWith('%') && !hasFailed) continue;
    // A slow phase reports its progress at intervals.
    const results = host.lines.flatMap((result) => result.split('\n')).filter((result) => !/^. {3}\.\. /.test(result));
    output.push(...results.map((result) => `  ${masked(result).trimEnd() || '.'}`));
  }
  return output.join('\n');
}

/** Declares a test for each transcript in a directory. `UPDATE=1` rewrites the results. */
export function testTranscripts(directory: string, suite: TranscriptSuite): void {
  // The code under test asks for the platform, and reaches open directories through /proc.
  const testOnLinux = testWith(linux);
  testOnLinux.each(readdirSync(directory))('%s', async (name) => {
    const file = path.join(directory, name);
    const actual = await replay(readFileSync(file, 'utf8'), suite);
    if (isUpdate) writeFileSync(file, actual);
    expect(actual).toBe(readFileSync(file, 'utf8'));
  });
}
