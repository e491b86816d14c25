import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable, Writable } from 'node:stream';
import { runInProcess } from '../../../../cmd/kubectl/main.ts';
import { readYaml } from '../../../../pkg/api/yaml/read-yaml.ts';
import { type JsonObject, jsonObjects } from '../../../../pkg/base/json.ts';
import { SeededRandom } from '../../../../pkg/base/random.ts';
import { fixedFiles, generatedManifest } from './files.ts';
import { Grammar } from './grammar.ts';
import { randomObjects } from './random-objects.ts';
import { startRecordedServer } from './recorded-server.ts';
import { generatedKustomization } from './kustomizations.ts';

export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly requests: string;
  /** The file that `config` commands change. */
  readonly kubeconfig: string;
}

/** rejected: our kubectl reports an unsupported feature. unusable: upstream crashed or timed out. */
export type Verdict = 'same' | 'different' | 'rejected' | 'unusable';

export interface Comparison {
  readonly args: readonly string[];
  readonly verdict: Verdict;
  readonly upstream: Result;
  readonly own: Result;
  readonly manifest: Uint8Array;
}

export interface DifferentialOptions {
  /** The path of upstream's kubectl. */
  readonly program: string;
  readonly seed: number;
  readonly count: number;
  /** Runs only the generated commands that match. */
  readonly only?: RegExp | undefined;
  /** Upstream's results by command number. Missing results are added. */
  readonly known?: Map<number, Result>;
}

type Output = Pick<Result, 'code' | 'stdout' | 'stderr'>;
const commandMsMax = 20_000;

function runUpstream(program: string, args: readonly string[], input: Uint8Array): Promise<Output> {
  return new Promise((resolve) => {
    const options = { env: process.env, timeout: commandMsMax, maxBuffer: 2 ** 26 };
    const child = execFile(program, args, options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode ?? -1, stdout, stderr }),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });
}

async function runOwn(args: readonly string[], input: Uint8Array): Promise<Output> {
  const [out, err]: [Buffer[], Buffer[]] = [[], []];
  const into = (chunks: Buffer[]): Writable =>
    new Writable({
      write(chunk: Buffer, _, done) {
        chunks.push(chunk);
        done();
      },
    });
  const streams = { stdin: Readable.from([input]), stdout: into(out), stderr: into(err) };
  const code = await runInProcess(args, streams, AbortSignal.timeout(commandMsMax)).catch((crash: unknown) => {
    err.push(Buffer.from(`crashed: ${String((crash as Error).stack)}`));
    return -1;
  });
  return { code, stdout: Buffer.concat(out).toString(), stderr: Buffer.concat(err).toString() };
}

/** Replaces what differs between two runs of the same program. The objects of the cluster are all dated before 2020. */
function normalize(text: string, directory: string): string {
  return text
    .replace(/\/\S*\/(LIVE|MERGED)-\d+/g, '$1')
    .replaceAll(directory, 'DIRECTORY')
    .replace(/^(Created on:.* [-+]\d{4}).*/gm, '$1')
    .replace(/X509SHA256=\w+|(?<=^kubernetes +IPv4 +)\d+/gm, 'OF-THIS-SERVER')
    .replace(/127\.0\.0\.1:\d+/g, 'SERVER')
    .replace(/^([IWE])\d{4} [\d:.]+ +\d+ \w+\.go:\d+\] /gm, '$1 ')
    .replace(/\b20[2-9]\d-\d\d-\d\d(T[\d:]+Z| [\d:.]+ \+0000)/g, 'TIME')
    .replace(/\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g, 'UID')
    .replace(
      /(resource ?Version\\*"?: ?\s*\\*"?|resourceVersion","value":"|resource version to be 1, was )\d+/gi,
      '$1VERSION',
    )
    .replace(/^((?:---|\+\+\+) \S+)\t.*/gm, '$1')
    .replace(/\S*kubectl-edit-[\w/]+\.\w+/g, 'EDITED')
    .replace(/\b(10\.(?!1\.0)\d+\.\d+\.\d+|3[0-2]\d{3})\b/g, 'ALLOCATED')
    .replace(/(kube-api-access-|a-b-c-|debugger-(n1-)?)[a-z\d]{5}\b/g, '$1SUFFIX')
    .replace(/(?<=can't set a map to a value: .*)0x[\da-f]+/g, 'POINTER')
    .replace(/\beyJ[\w.-]{100,}/g, 'TOKEN');
}

const youngAge = / {2}(\d+m\d+s|\d+[ms])\b/;

/** Upstream prints these in the order of a Go map, or of goroutines. */
const unordered =
  /^(label|annotate) .*--list|^drain |^logs .*(-l|--all-|-f)|^set image .*c=a|^set env .*--from|config get-clusters|^describe .*LimitRange/;

/**
 * Sorts the parts of a text that upstream takes from a Go map: rows of limits, variables of --from, and drain errors.
 */
function withSortedMaps(text: string, command: string): string {
  if (/^set env .*--from/.test(command)) return text.replace(/,(?=\{"name")|[[\]]/g, '\n');
  if (command.startsWith('drain ')) return text.replace(/(, |\[)(?=cannot delete)|\](?=, continuing)/g, '\n');
  return text.replace(/(?<=Max Limit\/Request Ratio\n.*\n)(.+\n)+/g, (rows) => rows.split('\n').sort().join('\n'));
}

function verdictOf(upstream: Result, own: Result): Verdict {
  if (upstream.code === -1 || upstream.stderr.includes('goroutine ')) return 'unusable';
  if (JSON.stringify(upstream) === JSON.stringify(own)) return 'same';
  return own.code > 0 && own.requests === '' && own.stderr.includes('this kubectl') ? 'rejected' : 'different';
}

function writeFiles(files: Readonly<Record<string, string | Uint8Array>>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(name), { recursive: true });
    writeFileSync(name, content);
  }
}

/** Makes a temporary directory the working and home directory of this process. Returns the function that undoes it. */
function enterSandbox(directory: string, server: string): () => void {
  const [environment, cwd] = [{ ...process.env }, process.cwd()];
  process.chdir(directory);
  const config = {
    clusters: [{ name: 'c', cluster: { server } }],
    contexts: [{ name: 'c', context: { cluster: 'c' } }],
  };
  writeFiles({ ...fixedFiles, '.kube/config': JSON.stringify({ ...config, 'current-context': 'c' }) });
  const editor = 'sed -i -e s/hello/edited/ -e s/ratio:.0.5/ratio:\\ 2/';
  const files = { HOME: directory, TMPDIR: directory, KUBECONFIG: path.join(directory, '.kube/config') };
  Object.assign(process.env, files, { LANG: 'C', KUBE_EDITOR: editor });
  return () => {
    process.chdir(cwd);
    for (const name of Object.keys(process.env)) if (!(name in environment)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, environment);
  };
}

/** Runs generated commands through both kubectls. Each run starts with the same objects and files. */
export async function* compareKubectls(options: DifferentialOptions): AsyncGenerator<Comparison> {
  const { program, seed, count, only, known = new Map<number, Result>() } = options;
  const random = new SeededRandom(seed);
  const generated = randomObjects(random, Math.ceil(count / 400));
  const nameOf = ({ kind, metadata }: JsonObject): string =>
    `${String(kind)}/${String((metadata as JsonObject)['name'])}`;
  const rules = readFileSync(path.join(import.meta.dirname, 'commands.txt'), 'utf8');
  const grammar = new Grammar(`${rules}\nrandom = -n random (${generated.map(nameOf).join(' | ')})`);
  const { items } = readYaml(readFileSync(path.join(import.meta.dirname, 'cluster.yaml'))) as JsonObject;
  const server = await startRecordedServer([...jsonObjects(items), ...generated]);
  const directory = realpathSync(mkdtempSync(path.join(tmpdir(), 'kubectl-differential-')));
  const leave = enterSandbox(directory, server.url);
  try {
    for (let number = 0; number < count; number++) {
      const [args, manifest] = [grammar.generate('command', random), generatedManifest(random)];
      const kustomization = args[0] === 'kustomize' ? generatedKustomization(random) : {};
      if (only?.test(args.join(' ')) === false) continue;
      const comparable = (text: string): string => {
        // Objects that the server creates keep aging, which changes the width of a column.
        const aged =
          args[0] === 'get' && youngAge.test(text)
            ? text.replace(new RegExp(youngAge, 'g'), ' AGE').replace(/ +/g, ' ')
            : text;
        const lines = withSortedMaps(normalize(aged, directory), args.join(' ')).split('\n');
        return (unordered.test(args.join(' ')) ? lines.sort() : lines).join('\n');
      };
      const observe = async (run: () => Promise<Output>): Promise<Result> => {
        writeFiles({ ...kustomization, 'generated.yaml': manifest, 'kube/config': fixedFiles['kube/config'] ?? '' });
        const { code, stdout, stderr } = await run();
        const requests = comparable((await server.finishCommand()).join('\n'));
        const kubeconfig = normalize(readFileSync('kube/config', 'utf8'), directory);
        return { code, stdout: comparable(stdout), stderr: comparable(stderr), requests, kubeconfig };
      };
      const upstream = known.get(number) ?? (await observe(() => runUpstream(program, args, manifest)));
      known.set(number, upstream);
      const own = await observe(() => runOwn(args, manifest));
      yield { args, manifest, upstream, own, verdict: verdictOf(upstream, own) };
    }
  } finally {
    leave();
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
