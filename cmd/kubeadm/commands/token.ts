import { parseTime } from '../../../pkg/api/meta/time.ts';
import { parseDurationMs } from '../../../pkg/base/duration.ts';
import { OptionError } from '../../../pkg/base/options.ts';
import { hasCode } from '../../../pkg/client/client-error.ts';
import { secrets } from '../../../pkg/client/resources.ts';
import { ClusterSession } from '../../../pkg/kubeadm/cluster/session.ts';
import { randomToken, tokenCells, tokenColumns, tokenFrom, tokenSecret } from '../../../pkg/kubeadm/cluster/tokens.ts';
import { completeToken, defaultTimeouts } from '../../../pkg/kubeadm/config/defaults.ts';
import type { BootstrapToken } from '../../../pkg/kubeadm/config/kinds.ts';
import { checkBootstrapToken, checkCertificateKey, throwFieldErrors } from '../../../pkg/kubeadm/config/validate.ts';
import { joinCommandLine } from '../../../pkg/kubeadm/init/join-command.ts';
import { KubeadmError } from '../../../pkg/kubeadm/config/kubeadm-error.ts';
import { NodeFiles } from '../../../pkg/kubeadm/node/files.ts';
import { tableText } from '../../../pkg/kubeadm/node/table-text.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { given, GivenOptions, readConfigFile } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { outputVersion, printOutput } from '../../../pkg/kubeadm/commands/print-output.ts';
import { clock, printWarning, random, say } from '../../../pkg/kubeadm/commands/environment.ts';

export async function withSession<T>(options: GivenOptions, work: (session: ClusterSession) => Promise<T>): Promise<T> {
  const kubeconfig = options.text('kubeconfig');
  const session = new ClusterSession({
    files: new NodeFiles('/'),
    clock,
    say,
    dryRun: options.flag('dry-run'),
    timeoutMs: parseDurationMs(defaultTimeouts.kubernetesAPICall),
    ...(kubeconfig !== undefined && { kubeconfig }),
  });
  try {
    return await work(session);
  } finally {
    session.close();
  }
}

/** From the arguments, or the tokens of the InitConfiguration in --config. */
function askedTokens({ args }: Invocation, options: GivenOptions): readonly BootstrapToken[] {
  const file = options.text('config');
  const fromFile =
    file === undefined
      ? undefined
      : readConfigFile(file).find(({ kind }) => kind === 'InitConfiguration')?.fields['bootstrapTokens'];
  const asked = (fromFile as readonly BootstrapToken[] | undefined) ?? [
    given({
      token: args[0],
      ttl: options.duration('ttl'),
      description: options.text('description'),
      usages: options.list('usages'),
      groups: options.list('groups'),
    }) ?? {},
  ];
  const tokens = asked.map((token) => completeToken({ ...token }, { randomToken: () => randomToken(random) }));
  throwFieldErrors(tokens.flatMap((token, index) => checkBootstrapToken(`bootstrapTokens.${index}`, token)));
  return tokens;
}

async function create(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const tokens = askedTokens(invocation, options);
  const certificateKey = options.text('certificate-key');
  throwFieldErrors(checkCertificateKey('certificateKey', certificateKey));
  if (certificateKey !== undefined && !options.flag('print-join-command'))
    throw new OptionError(
      '--certificate-key is for --print-join-command: it completes the command for control-plane machines',
    );
  await withSession(options, async (session) => {
    for (const token of tokens) {
      const id = token.token.slice(0, 6);
      const exists =
        !options.flag('dry-run') &&
        (await session.client.get(secrets, { namespace: 'kube-system', name: `bootstrap-token-${id}` }).then(
          () => true,
          (err: unknown) => {
            if (hasCode(err, 'notFound')) return false;
            throw err;
          },
        ));
      if (exists)
        throw new KubeadmError(
          'bad-input',
          `a token with id "${id}" already exists; "kubeadm token delete ${id}" removes it`,
        );
    }
    await session.apply(tokens.map((token) => tokenSecret(token, clock.nowMs())));
    const [first] = tokens;
    if (first === undefined) return;
    if (!options.flag('print-join-command')) {
      say(first.token);
      return;
    }
    const { config } = session.client;
    const ca = config.ca;
    if (ca === undefined)
      throw new KubeadmError('bad-input', 'the kubeconfig names no authority, whose hash the join command holds');
    const caPem = ca.kind === 'inline' ? ca.text : await new NodeFiles('/').read(ca.path);
    const endpoint = new URL(config.server).host;
    say(
      joinCommandLine({ endpoint, token: first.token, caPem, ...(certificateKey !== undefined && { certificateKey }) }),
    );
  });
}

async function list(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const items = await withSession(options, async (session) => {
    const fieldSelector = 'type=bootstrap.kubernetes.io/token';
    return (await session.client.list(secrets, { namespace: 'kube-system', fieldSelector })).items;
  });
  const tokens = items.map(tokenFrom).filter((token) => token !== undefined);
  const nowMs = clock.nowMs();
  printOutput(
    options,
    () => (tokens.length === 0 ? '' : tableText([tokenColumns, ...tokens.map((token) => tokenCells(token, nowMs))])),
    () => tokens.map((token) => ({ apiVersion: outputVersion, kind: 'BootstrapToken', ...token })),
  );
  const ended = tokens.filter(({ expires }) => (parseTime(expires) ?? Infinity) < nowMs).length;
  if (ended > 0) printWarning(`${ended} of these tokens have ended; the controller manager removes them soon`);
}

async function remove(invocation: Invocation): Promise<void> {
  if (invocation.args.length === 0)
    throw new OptionError(
      `missing argument; 'token delete' is missing token of form "\\\\A([a-z0-9]{6})\\\\z" or "\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z"`,
    );
  const wrong = invocation.args.find((token) => !/^[a-z0-9]{6}(\.[a-z0-9]{16})?$/.test(token));
  if (wrong !== undefined)
    throw new OptionError(`given token "${wrong}" didn't match pattern "[a-z0-9]{6}" or "[a-z0-9]{6}.[a-z0-9]{16}"`);
  const options = new GivenOptions(invocation);
  await withSession(options, async (session) => {
    for (const id of invocation.args.map((token) => token.slice(0, 6))) {
      if (!options.flag('dry-run'))
        await session.client.delete(secrets, { namespace: 'kube-system', name: `bootstrap-token-${id}` });
      say(`bootstrap token "${id}" deleted`);
    }
  });
}

const shared: readonly OptionName[] = ['dry-run', 'kubeconfig'];
const manyTokens = 1000;

export const tokenCommands: readonly KubeadmCommand[] = [
  {
    words: ['token', 'create'],
    prose: 'Makes a token with which machines join.',
    usage: '[TOKEN]',
    argsMax: 1,
    flags: [...shared, 'certificate-key', 'config', 'description', 'groups', 'print-join-command', 'ttl', 'usages'],
    run: create,
  },
  {
    words: ['token', 'list'],
    prose: 'Lists the tokens of the cluster.',
    argsMax: 0,
    flags: [...shared, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: list,
  },
  {
    words: ['token', 'delete'],
    prose: 'Deletes tokens, by their first six characters or whole.',
    usage: 'TOKEN ...',
    argsMax: manyTokens,
    flags: shared,
    run: remove,
  },
  {
    words: ['token', 'generate'],
    prose: 'Prints a random token, and does not write it to the cluster.',
    argsMax: 0,
    flags: shared,
    run: () => say(randomToken(random)),
  },
];
