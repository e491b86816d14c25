import type { Call, Command } from '../../command.ts';
import { Failure, throwAll } from '../../failure.ts';
import { on, text } from '../../flags/flag.ts';
import { tableText } from '../../output/table-text.ts';
import { changeConfig, currentKubeconfig, kubeconfigOf, singleArgument } from './change-config.ts';
import { withEntry } from './entries.ts';

const titles = ['CURRENT', 'NAME', 'CLUSTER', 'AUTHINFO', 'NAMESPACE'];

async function showCurrent(call: Call): Promise<undefined> {
  const { currentContext } = await currentKubeconfig(call);
  if (currentContext === '') throw new Failure('error: current-context is not set');
  call.terminal.out(`${currentContext}\n`);
  return undefined;
}

async function list(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  const { contexts, currentContext } = await currentKubeconfig(call);
  const output = flags.text('output', '');
  if (output !== '' && output !== 'name')
    throw new Failure(
      `error: --output ${output} is not available in kubectl config get-contexts; resetting to default output format`,
    );
  const wanted = flags.args.length === 0 ? [...contexts.keys()] : flags.args;
  const names = wanted.filter((name) => contexts.has(name)).sort();
  const cell = (name: string, field: string): string => String(contexts.get(name)?.[field] ?? '');
  const rows = names.map((name) => [
    name === currentContext ? '*' : ' ',
    name,
    ...['cluster', 'user', 'namespace'].map((field) => cell(name, field)),
  ]);
  if (output === 'name') terminal.out(names.map((name) => `${name}\n`).join(''));
  else terminal.out(tableText(flags.on('no-headers') ? rows : [titles, ...rows]));
  const missing = wanted
    .filter((name) => !contexts.has(name))
    .map((name) => new Failure(`error: context ${name} not found`));
  throwAll(missing);
  return undefined;
}

async function use(call: Call): Promise<undefined> {
  const name = singleArgument(call, 'context');
  await changeConfig(call, (config) => {
    if (!config.contexts.has(name))
      throw new Failure(`error: no context exists with the name: ${JSON.stringify(name)}`);
    return { ...config, currentContext: name };
  });
  call.terminal.out(`Switched to context ${JSON.stringify(name)}.\n`);
  return undefined;
}

async function change(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  const isCurrent = flags.on('current');
  if (flags.args.length === 0 && !isCurrent)
    throw new Failure('error: you must specify a non-empty context name or --current');
  if (flags.args.length > 0 && isCurrent)
    throw new Failure('error: you cannot specify both a context name and --current');
  const name = isCurrent ? (await currentKubeconfig(call)).currentContext : singleArgument(call, 'context');
  if (name === '') throw new Failure('error: no current context is set');
  let isNew = false;
  await changeConfig(call, (config) => {
    isNew = !config.contexts.has(name);
    const given = ['cluster', 'namespace', 'user'].filter((field) => flags.has(field));
    return withEntry(config, 'contexts', name, Object.fromEntries(given.map((field) => [field, flags.text(field)])));
  });
  terminal.out(`Context ${JSON.stringify(name)} ${isNew ? 'created' : 'modified'}.\n`);
  return undefined;
}

async function rename(call: Call): Promise<undefined> {
  const [from = '', to = '', ...more] = call.flags.args;
  if (to === '' || more.length > 0) throw new Failure(`error: Unexpected args: [${call.flags.args.join(' ')}]`);
  const { file } = kubeconfigOf(call);
  await changeConfig(call, (config) => {
    const fields = config.contexts.get(from);
    if (fields === undefined)
      throw new Failure(`error: cannot rename the context ${JSON.stringify(from)}, it's not in ${file}`);
    if (config.contexts.has(to))
      throw new Failure(
        `error: cannot rename the context ${JSON.stringify(from)}, the context ${JSON.stringify(to)} already exists in ${file}`,
      );
    const contexts = new Map([...config.contexts].map(([name, each]) => [name === from ? to : name, each]));
    return { ...config, contexts, currentContext: config.currentContext === from ? to : config.currentContext };
  });
  call.terminal.out(`Context ${JSON.stringify(from)} renamed to ${JSON.stringify(to)}.\n`);
  return undefined;
}

export const currentContext: Command = { summary: 'Display the current-context', flags: {}, run: showCurrent };
export const getContexts: Command = {
  summary: 'Describe one or many contexts',
  usage: '[(-o|--output=)name)]',
  flags: { 'no-headers': on(), output: text('o') },
  run: list,
};
export const useContext: Command = {
  summary: 'Set the current-context in a kubeconfig file',
  names: 'contexts',
  usage: 'CONTEXT_NAME',
  aliases: ['use'],
  flags: {},
  run: use,
};
export const setContext: Command = {
  summary: 'Set a context entry in kubeconfig',
  names: 'contexts',
  usage: '[NAME | --current] [--cluster=cluster_nickname] [--user=user_nickname] [--namespace=namespace]',
  flags: { cluster: text(), current: on(), namespace: text('n'), user: text() },
  run: change,
};
export const renameContext: Command = {
  summary: 'Rename a context from the kubeconfig file',
  names: 'contexts',
  usage: 'CONTEXT_NAME NEW_NAME',
  flags: {},
  run: rename,
};
