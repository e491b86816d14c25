import { toBase64 } from '../../base64.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf, usageFailure } from '../../failure.ts';
import { printFlags } from '../../flags/flag-sets.ts';
import { on } from '../../flags/flag.ts';
import {
  type Fields,
  type Kubeconfig,
  kubeconfigObject,
  kubeconfigText,
  readKubeconfig,
} from '../../kubeconfig/kubeconfig.ts';
import { failedRead, readBytes } from '../../objects/file-bytes.ts';
import { printerOf } from '../../output/printer.ts';
import { fromJson } from '../../server/object.ts';
import { kubeconfigOf } from './change-config.ts';

const files = ['certificate-authority', 'client-certificate', 'client-key'];
const secrets: Readonly<Record<string, string>> = {
  ...Object.fromEntries(files.map((name) => [`${name}-data`, 'DATA+OMITTED'])),
  password: 'REDACTED',
  token: 'REDACTED',
};

type Entries = ReadonlyMap<string, Fields>;

function hidden(entries: Entries): Entries {
  return new Map(
    [...entries].map(([name, fields]) => [
      name,
      Object.fromEntries(
        Object.entries(fields).map(([field, value]) => [field, value === '' ? value : (secrets[field] ?? value)]),
      ),
    ]),
  );
}

/** Replaces file paths with the content of the files. */
async function flat({ terminal }: Call, entries: Entries): Promise<Entries> {
  const result = new Map<string, Fields>();
  for (const [name, fields] of entries) {
    const own: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(fields))
      if (files.includes(field) && typeof value === 'string' && value !== '')
        own[`${field}-data`] = toBase64(await readBytes(terminal, value).catch(failedRead('', value)));
      else own[field] ??= value;
    result.set(name, own);
  }
  return result;
}

/** Keeps only the entries that one context uses. */
function minified(config: Kubeconfig, currentContext: string): Kubeconfig {
  if (currentContext === '') throw new Failure('error: current-context must exist in order to minify');
  const context = config.contexts.get(currentContext);
  if (context === undefined) throw new Failure(`error: cannot locate context ${currentContext}`);
  const only = (entries: Entries, what: string, name: unknown): Entries => {
    rejectIf([typeof name === 'string' && name !== '' && !entries.has(name), `cannot locate ${what} ${String(name)}`]);
    return new Map([...entries].filter(([own]) => own === name));
  };
  return {
    ...config,
    currentContext,
    contexts: only(config.contexts, 'context', currentContext),
    clusters: only(config.clusters, 'cluster', context['cluster']),
    users: only(config.users, 'user', context['user']),
  };
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal, command } = call;
  if (flags.args.length > 0) throw usageFailure(command, `unexpected arguments: [${flags.args.join(' ')}]`);
  const print = await printerOf(flags, terminal, { keepsOrder: true });
  const source = kubeconfigOf(call);
  rejectIf([
    !flags.on('merge', true) && source.isExplicit !== true,
    'if merge==false a precise file must be specified',
  ]);
  let config = readKubeconfig(await ((flags.on('flatten') ? source.readResolved?.() : undefined) ?? source.read()));
  if (flags.on('minify')) config = minified(config, source.context ?? config.currentContext);
  if (flags.on('flatten'))
    config = { ...config, clusters: await flat(call, config.clusters), users: await flat(call, config.users) };
  if (!flags.on('raw') && !flags.on('flatten'))
    config = { ...config, clusters: hidden(config.clusters), users: hidden(config.users) };
  terminal.out(print === undefined ? kubeconfigText(config) : print(fromJson(kubeconfigObject(config))));
  return undefined;
}

export const view: Command = {
  summary: 'Display merged kubeconfig settings or a specified kubeconfig file',
  flags: { ...printFlags, flatten: on(), merge: on(), minify: on(), raw: on() },
  run,
};
