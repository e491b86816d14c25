import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { type FlagTable, on, text } from '../../flags/flag.ts';
import { toBase64 } from '../../base64.ts';
import type { Fields, Kubeconfig, ListName } from '../../kubeconfig/kubeconfig.ts';
import { fileErrorReason, readBytes } from '../../objects/file-bytes.ts';
import { changeConfig, currentKubeconfig, kubeconfigOf, singleArgument } from './change-config.ts';
import { pluginFields, pluginFlags } from './plugin-fields.ts';

/** Sets fields of an entry. An undefined value removes the field. */
export function withEntry(config: Kubeconfig, list: ListName, name: string, fields: Fields): Kubeconfig {
  const merged = Object.entries({ ...config[list].get(name), ...fields }).filter(([, value]) => value !== undefined);
  return { ...config, [list]: new Map([...config[list], [name, Object.fromEntries(merged)]]) };
}

const words = { clusters: 'cluster', contexts: 'context', users: 'user' } as const;

export const listCommand = (list: ListName): Command => ({
  summary: `Display ${list} defined in the kubeconfig`,
  flags: {},
  run: async (call) => {
    const names = [...(await currentKubeconfig(call))[list].keys()].sort();
    call.terminal.out(['NAME', ...names].map((name) => `${name}\n`).join(''));
    return undefined;
  },
});

export const deleteCommand = (list: ListName): Command => ({
  summary: `Delete the specified ${words[list]} from the kubeconfig`,
  usage: 'NAME',
  flags: {},
  run: async (call) => {
    const word = words[list];
    const name = singleArgument(call, word);
    const { file } = kubeconfigOf(call);
    await changeConfig(call, (config) => {
      if (!config[list].has(name)) throw new Failure(`error: cannot delete ${word} ${name}, not in ${file}`);
      if (list === 'contexts' && config.currentContext === name)
        call.terminal.err(
          'warning: this removed your active context, use "kubectl config use-context" to select a different one\n',
        );
      return { ...config, [list]: new Map([...config[list]].filter(([other]) => other !== name)) };
    });
    call.terminal.out(`deleted ${word} ${name} from ${file}\n`);
    return undefined;
  },
});

/** Converts flags to fields. With --embed-certs, a file's content is stored instead of its path. */
async function fieldsOf(call: Call, texts: FlagTable, files: FlagTable): Promise<Fields> {
  const { flags, terminal } = call;
  const isEmbedded = flags.on('embed-certs');
  const names = Object.keys(files);
  rejectIf([
    isEmbedded && !names.some((name) => flags.isSet(name)),
    `you must specify a --${names.join(' or --')} to embed`,
  ]);
  const fields: Record<string, unknown> = {};
  for (const name of Object.keys(texts)) if (flags.has(name)) fields[name] = flags.text(name);
  for (const name of names.filter((each) => flags.has(each))) {
    const file = flags.text(name, '');
    const unreadable = (err: unknown): never => {
      throw new Failure(`error: could not stat ${name} file ${file}: stat ${file}: ${fileErrorReason(err)}`);
    };
    fields[`${name}-data`] = isEmbedded ? toBase64(await readBytes(terminal, file).catch(unreadable)) : undefined;
    fields[name] = isEmbedded || file === '' ? undefined : (kubeconfigOf(call).reference?.(file) ?? file);
  }
  return fields;
}

const clusterTexts = { 'proxy-url': text(), server: text(), 'tls-server-name': text() };
const clusterFiles = { 'certificate-authority': text() };
const userTexts = { password: text(), token: text(), username: text() };
const userFiles = { 'client-certificate': text(), 'client-key': text() };

export const setCluster: Command = {
  summary: 'Set a cluster entry in kubeconfig',
  usage:
    'NAME [--server=server] [--certificate-authority=path/to/certificate/authority] [--insecure-skip-tls-verify=true]',
  flags: { ...clusterTexts, ...clusterFiles, 'embed-certs': on(), 'insecure-skip-tls-verify': on() },
  run: async (call) => {
    const { flags, terminal } = call;
    const name = singleArgument(call, 'cluster');
    const [isInsecure, hasCa] = [flags.on('insecure-skip-tls-verify'), flags.isSet('certificate-authority')];
    rejectIf([isInsecure && hasCa, 'you cannot specify a certificate authority and insecure mode at the same time']);
    const fields = {
      ...(flags.has('server') && { 'tls-server-name': undefined }),
      ...((hasCa || flags.has('insecure-skip-tls-verify')) && { 'insecure-skip-tls-verify': isInsecure }),
      ...(isInsecure && { 'certificate-authority': undefined, 'certificate-authority-data': undefined }),
      ...(await fieldsOf(call, clusterTexts, clusterFiles)),
    };
    await changeConfig(call, (config) => withEntry(config, 'clusters', name, fields));
    terminal.out(`Cluster ${JSON.stringify(name)} set.\n`);
    return undefined;
  },
};

export const setCredentials: Command = {
  summary: 'Set a user entry in kubeconfig',
  usage: 'NAME [--client-certificate=path/to/certfile] [--client-key=path/to/keyfile] [--token=bearer_token]',
  flags: { ...userTexts, ...userFiles, ...pluginFlags, 'embed-certs': on() },
  run: async (call) => {
    const { flags, terminal } = call;
    const name = singleArgument(call, 'user');
    const [hasToken, hasPassword] = [flags.isSet('token'), flags.isSet('username') || flags.isSet('password')];
    rejectIf([
      hasToken && hasPassword,
      'you cannot specify more than one authentication method at the same time: --token, --username/--password',
    ]);
    const fields = {
      ...(await fieldsOf(call, userTexts, userFiles)),
      ...(hasToken && { username: undefined, password: undefined }),
      ...(hasPassword && { token: undefined }),
    };
    await changeConfig(call, (config) =>
      withEntry(config, 'users', name, { ...fields, ...pluginFields(flags, config.users.get(name)) }),
    );
    terminal.out(`User ${JSON.stringify(name)} set.\n`);
    return undefined;
  },
};
