import type { Container, Pod, Service } from '../../../generated/types/core-v1.ts';
import { entryOf, hashOf, relatedResources } from '../model/related.ts';
import { configuredAddresses, podsOfService, selects, serviceAt } from './destinations.ts';
import { asGuess, firstCause, type Cause, type Failure } from './failure.ts';
import type { Symptom } from './symptoms.ts';
import { effectiveVariables, environmentOf, expanded, flawed, variableName, type Variable } from './variables.ts';

/** A pod behind a Service that the failing container uses. */
interface Server {
  readonly pod: Pod;
  readonly variables: readonly Variable[];
}

/** Returns the hash of the password that a variable is or contains. */
const passwordOf = ({ name, hash, passwordHash }: Variable): number | undefined =>
  passwordHash ?? (/(pass(word|wd)?|pwd|_auth)$/i.test(name) && !/empty/i.test(name) ? hash : undefined);
const isPassword = (variable: Variable): boolean => passwordOf({ hash: 0, ...variable }) !== undefined;

/** Treats the password flag of Redis as a variable. */
function passwordFlag({ command = [], args = [] }: Container, variables: readonly Variable[]): readonly Variable[] {
  const words = [...command, ...args];
  const value = words[words.indexOf('--requirepass') + 1] ?? '';
  if (!words.includes('--requirepass') || variables.some(({ name }) => value === `$(${name})`)) return [];
  return [{ name: '--requirepass', ...entryOf(expanded(value, variables)) }];
}

/** A database creates its users and databases only in an empty data directory. */
function initializedEarlier({ pod }: Server, what: string): Cause | undefined {
  const volume = pod.spec?.volumes?.find((one) => one.persistentVolumeClaim ?? one.hostPath);
  return (
    volume && {
      details: `The spec of pod \`${pod.metadata.name}\` has the same ${what}, but a database ignores it once its data is initialized, and volume \`${volume.name}\` keeps that data. Change it in the database, or start with an empty volume.`,
    }
  );
}

function otherPassword(user: string | undefined, own: readonly Variable[], server: Server): Cause | undefined {
  const all = server.variables.filter(isPassword);
  const flag = all.find(({ name }) => name.startsWith('--'));
  const forUser = all.filter(({ name }) => user === undefined || /ROOT/.test(name) === (user === 'root'));
  const theirs = flag ? [flag] : forUser.length > 0 ? forUser : all;
  const mine = own.filter(isPassword);
  const [[first], [other]] = [mine, theirs];
  if (other === undefined || [...mine, ...theirs].some((one) => passwordOf(one) === undefined)) return undefined;
  const pod = `pod \`${server.pod.metadata.name}\``;
  if (flag?.text !== undefined && /^\$\{?\w+\}?$/.test(flag.text))
    return {
      details: `No shell runs the command of ${pod}, so the reference after \`--requirepass\` is itself the password. Write it as \`$(NAME)\`.`,
    };
  if (first === undefined)
    return { details: `It has no password variable, but ${pod} has ${variableName(other)}.`, isGuess: true };
  if (mine.some((one) => theirs.some((their) => passwordOf(one) === passwordOf(their))))
    return initializedEarlier(server, 'password');
  const flaw = flawed(other);
  return {
    details: `The password in ${variableName(first)} differs from ${variableName(other)} of ${pod}.${flaw ? ` ${flaw.details}` : ''}`,
  };
}

/** Compares a user or database that the client names with the one that the server's variable creates. */
function otherName(
  what: 'user' | 'database',
  name: string,
  own: readonly Variable[],
  server: Server,
): Cause | 'same' | undefined {
  const pattern = what === 'user' ? /USER(_?NAME)?$/i : /(_DB|DATABASE|DB_?NAME)$/i;
  const theirs = server.variables.filter((one) => pattern.test(one.name));
  const mine = own.filter((one) => pattern.test(one.name));
  const hashes = name === '[redacted]' ? mine.map(({ hash }) => hash) : [hashOf(name)];
  const [other] = theirs;
  if (other === undefined || hashes.length === 0 || [...hashes, ...theirs.map(({ hash }) => hash)].includes(undefined))
    return undefined;
  if (theirs.some(({ hash }) => hashes.includes(hash))) return 'same';
  const setting = mine.find(({ hash }) => hashes.includes(hash));
  return {
    details: `It uses the ${what} ${setting ? `in ${variableName(setting)}` : `\`${name}\``}, but pod \`${server.pod.metadata.name}\` creates another one with ${variableName(other)}.`,
    // A script may create more.
    isGuess:
      server.pod.spec?.containers.some(({ volumeMounts = [] }) =>
        volumeMounts.some(({ mountPath }) => mountPath.includes('initdb')),
      ) === true,
  };
}

function serversOf(
  { addresses }: Symptom,
  own: readonly Variable[],
  { view, context: { related }, workload }: Failure,
): readonly Server[] {
  const named = addresses.flatMap(({ host }) => serviceAt(host, workload.namespace, related) ?? []);
  const configured = configuredAddresses(view, related).flatMap(
    ({ host }) => serviceAt(host, workload.namespace, related) ?? [],
  );
  const inSecrets = related
    .list<Service>(relatedResources.services, workload.namespace)
    ?.filter(({ metadata }) =>
      own.some(({ name, hash }) => /HOST/i.test(name) && hash === hashOf(metadata.name ?? '')),
    );
  return [...new Set(named.length > 0 ? named : [...configured, ...(inSecrets ?? [])])]
    .filter((service) => !selects(service, view.pod.pod))
    .flatMap((service) => podsOfService(service, related)?.slice(0, 1) ?? [])
    .map((pod) => ({
      pod,
      variables: (pod.spec?.containers ?? []).flatMap((spec) => {
        const variables = effectiveVariables(environmentOf({ spec, pod: { pod } }, related));
        return [...variables, ...passwordFlag(spec, variables)];
      }),
    }))
    .filter(({ variables }) => variables.some((one) => isPassword(one) || /^(POSTGRES|MYSQL|MARIADB)_/.test(one.name)));
}

/** Joins a rejected password, user or database with the variables of the server's pod. */
export function serverMismatch(symptom: Symptom, failure: Failure): Cause | undefined {
  const { kind, line } = symptom;
  const user = /(?:for user|role) \\?['"]([^'"\\]+)/.exec(line)?.[1];
  const database = /database \\?['"]([^'"\\]+)/.exec(line)?.[1];
  if (kind !== 'credentials' && (kind !== 'not-found' || (user ?? database) === undefined)) return undefined;
  const own = effectiveVariables(environmentOf(failure.view, failure.context.related));
  const servers = serversOf(symptom, own, failure);
  const cause = firstCause(servers, (server) => {
    const [what, name] = database === undefined ? (['user', user] as const) : (['database', database] as const);
    const named =
      name === undefined || (name === 'root' && !line.includes('role'))
        ? undefined
        : otherName(what, name, own, server);
    if (typeof named === 'object') return named;
    if (kind === 'not-found') return named && initializedEarlier(server, what);
    const found = otherPassword(user, own, server);
    return found && /NOAUTH|no password|password: NO/.test(line) && !own.some(isPassword)
      ? { ...found, isGuess: false }
      : found;
  });
  return servers.length > 1 ? asGuess(cause) : cause;
}

const serverSettings: readonly (readonly [RegExp, string])[] = [
  [
    /protected mode/,
    'Redis accepts only local clients in protected mode. Set a password, or `protected-mode no`, in its configuration.',
  ],
  [/pg_hba/, "The server's `pg_hba.conf` has no line for the IPs of pods with this user and encryption. Add one."],
  [/not allowed to connect/, 'The database user exists only for other hosts. Create it for the host `%`.'],
];

/** Explains a server that refuses a client because of its own settings or role. */
export function serverRefusal({ line }: Symptom, { view, context: { related }, workload }: Failure): Cause | undefined {
  const details = serverSettings.find(([pattern]) => pattern.test(line))?.[1];
  // A server also logs the clients that it refuses.
  if (details !== undefined) return /\[\d+\] FATAL/.test(line) ? undefined : { details, mayBeIntended: true };
  const service = configuredAddresses(view, related)
    .filter(({ host }) => !/^[^.]+-\d+\./.test(host))
    .map(({ host }) => serviceAt(host, workload.namespace, related))
    .find((one) => one !== undefined && (podsOfService(one, related)?.length ?? 0) > 1);
  return (
    service && {
      details: `It writes to a replica, because Service \`${service.metadata.name}\` selects several pods. Use a Service or pod name for the primary alone.`,
      mayBeIntended: true,
    }
  );
}
