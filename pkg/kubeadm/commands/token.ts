import { parseTime } from '../../api/meta/time.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { OptionError } from '../../base/options.ts';
import { paddedColumns } from '../../base/padded-columns.ts';
import { hasCode } from '../../client/client-error.ts';
import { secrets } from '../../client/resources.ts';
import { ClusterSession } from '../cluster/session.ts';
import { randomToken, tokenCells, tokenColumns, tokenFrom, tokenSecret } from '../cluster/tokens.ts';
import { completeToken, defaultTimeouts } from '../config/defaults.ts';
import type { BootstrapToken } from '../config/kinds.ts';
import { checkBootstrapToken, checkCertificateKey, throwFieldErrors } from '../config/validate.ts';
import { joinCommandLine } from '../init/join-command.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { NodeFiles } from '../node/files.ts';
import type { Invocation } from './invocation.ts';
import { given, GivenOptions, readConfigFile } from './config-source.ts';
import { outputVersion, printOutput } from './print-output.ts';
import { clock, printWarning, random, printLine } from './environment.ts';

async function withSession<T>(options: GivenOptions, work: (session: ClusterSession) => Promise<T>): Promise<T> {
  const kubeconfig = options.text('kubeconfig');
  const session = new ClusterSession({
    files: new NodeFiles('/'),
    clock,
    printLine,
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

/** Returns the token from the arguments, or the tokens of the InitConfiguration in --config. */
function requestedTokens({ args }: Invocation, options: GivenOptions): readonly BootstrapToken[] {
  const file = options.text('config');
  const fromFile =
    file === undefined
      ? undefined
      : readConfigFile(file).find(({ kind }) => kind === 'InitConfiguration')?.fields['bootstrapTokens'];
  const requested = (fromFile as readonly BootstrapToken[] | undefined) ?? [
    given({
      token: args[0],
      ttl: options.duration('ttl'),
      description: options.text('description'),
      usages: options.list('usages'),
      groups: options.list('groups'),
    }) ?? {},
  ];
  const tokens = requested.map((token) => completeToken({ ...token }, { randomToken: () => randomToken(random) }));
  throwFieldErrors(tokens.flatMap((token, index) => checkBootstrapToken(`bootstrapTokens.${index}`, token)));
  return tokens;
}

export async function createTokens(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const tokens = requestedTokens(invocation, options);
  const certificateKey = options.text('certificate-key');
  throwFieldErrors(checkCertificateKey('certificateKey', certificateKey));
  if (certificateKey !== undefined && !options.flag('print-join-command'))
    throw new OptionError(
      '--certificate-key requires --print-join-command: it is part of the join command for control plane nodes',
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
      printLine(first.token);
      return;
    }
    const { config } = session.client;
    const ca = config.ca;
    if (ca === undefined)
      throw new KubeadmError(
        'bad-input',
        'the kubeconfig has no CA certificate, which is needed for the hash in the join command',
      );
    const caPem = ca.kind === 'inline' ? ca.text : await new NodeFiles('/').read(ca.path);
    const endpoint = new URL(config.server).host;
    printLine(
      joinCommandLine({ endpoint, token: first.token, caPem, ...(certificateKey !== undefined && { certificateKey }) }),
    );
  });
}

export async function listTokens(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const items = await withSession(options, async (session) => {
    const fieldSelector = 'type=bootstrap.kubernetes.io/token';
    return (await session.client.list(secrets, { namespace: 'kube-system', fieldSelector })).items;
  });
  const tokens = items.map(tokenFrom).filter((token) => token !== undefined);
  const nowMs = clock.nowMs();
  printOutput(
    options,
    () =>
      tokens.length === 0 ? '' : paddedColumns([tokenColumns, ...tokens.map((token) => tokenCells(token, nowMs))]),
    () => tokens.map((token) => ({ apiVersion: outputVersion, kind: 'BootstrapToken', ...token })),
  );
  const ended = tokens.filter(({ expires }) => (parseTime(expires) ?? Infinity) < nowMs).length;
  if (ended > 0) printWarning(`${ended} of these tokens have expired; the controller manager will delete them`);
}

export async function deleteTokens(invocation: Invocation): Promise<void> {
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
      if (options.flag('dry-run')) {
        printLine(`[dryrun] Would delete bootstrap token "${id}"`);
        continue;
      }
      await session.client.delete(secrets, { namespace: 'kube-system', name: `bootstrap-token-${id}` });
      printLine(`bootstrap token "${id}" deleted`);
    }
  });
}
