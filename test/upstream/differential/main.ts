/** Sends generated requests to Coxswain and to upstream's servers, and compares the outcomes. See ../README.md. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { requireKubernetesVersion } from '../../../pkg/base/parse-kubernetes-version.ts';
import { commandVersions, isGoInstalled } from '../oracles/api/programs.ts';
import { knownCauses } from './controllers/known-differences.ts';
import { generateHistories, type History, historyOf, runHistories } from './controllers/run-histories.ts';
import { Findings, type Finding } from './findings.ts';
import { readCatalog } from './generate/catalog.ts';
import { knownDifferencesIn } from './known-differences.ts';
import { admission } from './parts/admission.ts';
import { customResources } from './parts/custom-resources.ts';
import { manifestsIn } from './parts/manifests.ts';
import { objects } from './parts/objects.ts';
import { reads } from './parts/reads.ts';
import { sequences } from './parts/sequences.ts';
import { users } from './parts/users.ts';
import { play } from './play.ts';
import { binariesVersion, readCases, recordCases, type RecordedCase } from './recorded-cases.ts';
import { runPart } from './run-part.ts';
import { Servers } from './servers.ts';

/** The default run has three histories of each family. */
const requestsPerHistory = 375;

interface Options {
  readonly seed: number;
  readonly requests: number;
  readonly histories: readonly History[];
  /** Limits the time in which requests are generated and histories are started. */
  readonly minutes: number;
  readonly only: readonly string[] | undefined;
  readonly manifests: string;
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Returns the number of new differences and blind spots. */
async function explore(
  servers: Servers,
  { seed, requests, histories, minutes, only, manifests }: Options,
): Promise<number> {
  const all = [objects, sequences, reads, users, admission, customResources, manifestsIn(manifests)];
  const names = [...all.map(({ name }) => name), 'controllers'];
  if (only?.some((name) => !names.includes(name))) throw new OptionError(`ONLY takes some of ${names.join()}`);
  const { version } = servers;
  const selected = all.filter(({ name }) => only?.includes(name) ?? true);
  const shares = selected.reduce((sum, { share }) => sum + share, 0);
  const parts = version === binariesVersion ? selected : [customResources];
  if (version !== binariesVersion) print(`Building the server of ${version}. The first build takes minutes.`);
  await servers.start();
  print(`Comparing with KUBERNETES_VERSION=${version} SEED=${seed} REQUESTS=${requests}`);
  const findingsFile = path.resolve(`.cache/differential/findings-${version}.jsonl`);
  mkdirSync(path.dirname(findingsFile), { recursive: true });
  writeFileSync(findingsFile, '');
  // An interrupted run leaves the cases that it has not confirmed yet.
  const findings = new Findings(version, (finding) => appendFileSync(findingsFile, `${jsonText(finding)}\n`));
  const run = { servers, findings, seed, catalog: await readCatalog(servers.catalogSource) };
  const confirmed: Finding[] = [];
  const report = (name: string, found: readonly Finding[]): void => {
    print(
      `${name}: ${found.length} new differences, after ${findings.requests} requests and ${Math.round(process.uptime())} s`,
    );
    for (const { signature, detail } of found) print(`  ${signature}\n    ${detail}`);
    confirmed.push(...found);
    writeFileSync(findingsFile, confirmed.map((finding) => `${jsonText(finding)}\n`).join(''));
  };
  for (const part of parts) {
    const fraction = part.share / shares;
    report(part.name, await runPart(run, part, requests * fraction, minutes * 60_000 * fraction));
  }
  const playsHistories = version === binariesVersion && (only?.includes('controllers') ?? true);
  if (playsHistories) {
    report('controllers', await runHistories(servers, findings, histories, (minutes * 60_000) / (parts.length + 1)));
  }
  print(`Upstream accepted ${findings.accepted} of ${findings.requests} requests, and failed on ${findings.failed}.`);
  print(`${findings.histories} histories had ${findings.settledStates} settled states.`);
  if (findings.unrepeatable.length > 0) print(`Not repeatable: ${findings.unrepeatable.join()}`);
  const listed = [...(parts.length > 0 ? knownDifferencesIn(version) : []), ...(playsHistories ? knownCauses : [])];
  process.stdout.write(findings.knownCounts.report(listed));
  if (confirmed.length > 0) print(`The cases of ${confirmed.length} new differences are in ${findingsFile}.`);
  const blindSpots = findings.blindSpots(playsHistories);
  for (const spot of blindSpots) print(`The run does not count. ${spot}`);
  return confirmed.length + blindSpots.length;
}

/** Returns the number of cases that still differ. With UPDATE=1, the others are recorded. */
async function replay(servers: Servers, file: string): Promise<number> {
  const cases = readCases(file).filter(({ steps }) => steps.length > 0);
  await servers.start();
  const agreeing: RecordedCase[] = [];
  let count = 0;
  for (const { signature, steps } of cases) {
    const played = await play(servers, steps);
    if (played === undefined) print(`${signature}\n  An earlier step was rejected.`);
    else if (played.differences.length > 0) {
      count++;
      print([signature, ...played.differences.map(({ detail }) => `  ${detail}`)].join('\n'));
    } else if (played.isEqual) agreeing.push({ signature, steps, upstream: played.upstream });
  }
  if (process.env['UPDATE'] === '1') recordCases(agreeing, servers.version);
  print(`Of ${cases.length} cases, ${agreeing.length} agree, and ${count} have differences that are not known.`);
  return count;
}

/** The option is a number, or a list such as `job:3,drain:7`. */
function historiesOf(option: string, seed: number): readonly History[] {
  return /^\d+$/.test(option) ? generateHistories(seed, Number(option)) : option.split(',').map(historyOf);
}

/** Every version that has a server for one of the parts, unless the option names one. */
function selectedVersions(
  option: string | undefined,
  only: readonly string[] | undefined,
): readonly KubernetesVersion[] {
  const hasCustomResources = only?.includes(customResources.name) ?? true;
  if (option === undefined) {
    if (!hasCustomResources) return [binariesVersion];
    if (isGoInstalled()) return [binariesVersion, ...commandVersions];
    print(`Only ${binariesVersion} is compared, because Go is not installed.`);
    return [binariesVersion];
  }
  const version = requireKubernetesVersion(option, 'KUBERNETES_VERSION: ');
  if (version === binariesVersion) return [version];
  if (!commandVersions.includes(version)) {
    throw new OptionError(`KUBERNETES_VERSION takes one of ${[binariesVersion, ...commandVersions].join(', ')}`);
  }
  if (!hasCustomResources) throw new OptionError(`${version} has only the part ${customResources.name}`);
  if (!isGoInstalled()) throw new OptionError(`the server of ${version} is built with Go, which is not installed`);
  return [version];
}

async function main(): Promise<number> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: {
      seed: text,
      requests: text,
      histories: text,
      minutes: text,
      only: text,
      manifests: text,
      replay: text,
      'kubernetes-version': text,
    },
  });
  const seed = Number(values.seed ?? 1);
  const requests = Number(values.requests ?? 20_000);
  if (!Number.isSafeInteger(seed)) throw new OptionError('SEED must be an integer');
  if (!Number.isSafeInteger(requests) || requests < 1) throw new OptionError('REQUESTS must be a positive integer');
  const minutes = Number(values.minutes ?? Infinity);
  if (!(minutes > 0)) throw new OptionError('MINUTES must be a positive number');
  const options = {
    seed,
    requests,
    histories: historiesOf(values.histories ?? String(Math.ceil(requests / requestsPerHistory)), seed),
    minutes,
    only: values.only?.split(','),
    manifests: values.manifests ?? 'test/integration',
  };
  const versionOfFile = values.replay && (/-(\d+\.\d+)\.jsonl/.exec(values.replay)?.[1] ?? binariesVersion);
  let differences = 0;
  for (const version of selectedVersions(values['kubernetes-version'] ?? versionOfFile, options.only)) {
    const servers = new Servers(version);
    try {
      differences += await (values.replay === undefined ? explore(servers, options) : replay(servers, values.replay));
    } finally {
      await servers.stop();
    }
  }
  return differences === 0 ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (err: unknown) => {
    process.stderr.write(`error: ${err instanceof OptionError ? errorMessage(err) : (err as Error).stack}\n`);
    process.exit(err instanceof OptionError ? 2 : 1);
  },
);
