import { isSidecar } from '../../../api/pod.ts';
import { codeList } from '../rules/problem.ts';
import { serviceWithPort } from './destinations.ts';
import type { Cause, Failure } from './failure.ts';
import { listenersOf, observedListeners, servingContainers } from './listeners.ts';
import { mountAt } from './mounts.ts';
import type { Address, Symptom } from './symptoms.ts';

/** Compares the port that a probe or hook connects to with those of its own container. */
function unansweredHandler({ host, port }: Address, field: string, { view, context }: Failure): Cause | undefined {
  const listeners = observedListeners(view, context.related);
  const ports = [...new Set(listeners.map((one) => one.port))];
  if (port === undefined || ports.length === 0) return undefined;
  if (!ports.includes(port))
    return {
      details: `The \`${field}\` connects to port \`${port}\`. According to ${listeners[0]?.origin}, the container listens on ${codeList(ports)}.`,
    };
  if (field === 'postStart')
    return {
      details: 'The `postStart` hook starts together with the container, before it listens. Make the hook retry.',
    };
  return host === '127.0.0.1' ? undefined : { ...ipv6Loopback, isGuess: true };
}

const ipv6Loopback: Cause = {
  details: '`localhost` can resolve to `::1`, where a server for IPv4 does not listen. Connect to `127.0.0.1`.',
};

/** Explains a failed connection to the pod itself. */
export function unreachableLoopback(address: Address, failure: Failure): Cause | undefined {
  const { view, context, handler } = failure;
  const { port } = address;
  if (handler !== undefined) return unansweredHandler(address, handler.field, failure);
  const servers = servingContainers(view.pod.pod);
  const server = servers.find(
    (spec) =>
      spec.ports?.some(({ containerPort }) => containerPort === port) ||
      listenersOf({ spec, pod: view.pod }, context.related).some((one) => one.port === port),
  );
  const { initContainers = [] } = view.pod.pod.spec ?? {};
  if (server !== undefined) {
    const startsLater =
      view.isInit && (!isSidecar(server) || initContainers.indexOf(server) > initContainers.indexOf(view.spec));
    return startsLater
      ? {
          details: `Container \`${server.name}\` serves port \`${port}\`, but starts only after this init container. Make it a sidecar that comes earlier in \`initContainers\`.`,
        }
      : address.host === '::1'
        ? ipv6Loopback
        : undefined;
  }
  const meant = serviceWithPort(port, view.pod.pod, context.related);
  const local = 'It connects to localhost, which is this pod.';
  if (meant !== undefined)
    return {
      details: `${local} Port \`${port}\` belongs to Service \`${meant.metadata.name}\`, so use that name.`,
      // A container may listen on a port that it does not declare.
      mayBeIntended: servers.length > 1 || observedListeners(view, context.related).some((one) => one.port === port),
    };
  const others = servers
    .filter((spec) => spec !== view.spec)
    .flatMap((spec) => observedListeners({ spec, pod: view.pod }, context.related));
  if (port !== undefined && others.length > 0 && !others.some((one) => one.port === port))
    return {
      details: `It connects to port \`${port}\` of this pod, whose other containers listen on ${codeList([...new Set(others.map((one) => one.port))])}.`,
      mayBeIntended: true,
    };
  return {
    details: `${local} To reach another pod, use the name of its Service.`,
    isGuess: true,
  };
}

export function portInUse({ line, addresses }: Symptom, { view, context }: Failure): Cause | undefined {
  const portsOf = (spec: typeof view.spec): readonly number[] => [
    ...(spec === view.spec ? listenersOf : observedListeners)({ spec, pod: view.pod }, context.related).map(
      ({ port }) => port,
    ),
    ...(spec.ports ?? []).map(({ containerPort }) => containerPort),
  ];
  const named = addresses[0]?.port ?? Number(/(?:\D:|port )(\d{2,5})\b/i.exec(line)?.[1]);
  const wanted = named ? [named] : portsOf(view.spec);
  const others = servingContainers(view.pod.pod).filter((one) => one !== view.spec);
  const shared = 'The containers of a pod share their ports, and `containerPort` does not change where one listens.';
  for (const other of others) {
    const port = portsOf(other).find((one) => wanted.includes(one));
    if (port !== undefined) return { details: `Port \`${port}\` is in use by container \`${other.name}\`. ${shared}` };
  }
  if (view.pod.pod.spec?.hostNetwork === true)
    return {
      details: `With \`hostNetwork\`, the pod shares the ports of node \`${view.pod.nodeName}\`, where the port is in use.`,
    };
  const twin = others.find(({ image }) => image === view.spec.image) ?? (others.length === 1 ? others[0] : undefined);
  if (twin === undefined) return others.length === 0 ? undefined : { details: shared, isGuess: true };
  return {
    details: `The port is in use by container \`${twin.name}\`. ${shared}`,
    isGuess: twin.image !== view.spec.image,
  };
}

const socketPorts: readonly (readonly [RegExp, number])[] = [
  [/PGSQL/, 5432],
  [/mysql|mariadb/i, 3306],
];

/** Explains a failed connection to a Unix socket, which a database client uses if it is given no host. */
export function missingSocket({ line }: Symptom, { view, context, handler }: Failure): Cause | undefined {
  const path = /(?<![\w.])\/(?!\/)[\w./-]*(\.sock|PGSQL\.\d+)/.exec(line)?.[0];
  if (path === undefined || handler !== undefined) return undefined;
  const at = mountAt(view, path);
  if (path.endsWith('docker.sock')) {
    const runtime = context.nodes.find(({ name }) => name === view.pod.nodeName)?.object.status?.nodeInfo
      ?.containerRuntimeVersion;
    if (at === undefined)
      return {
        details: `It needs \`${path}\`, but no volume is mounted there. For a Docker sidecar, set \`DOCKER_HOST\`.`,
      };
    return at.volume.hostPath && runtime && !runtime.startsWith('docker')
      ? { details: `It needs Docker's socket from the node, but the node runs \`${runtime}\`.` }
      : undefined;
  }
  const meant = serviceWithPort(
    socketPorts.find(([pattern]) => pattern.test(path))?.[1],
    view.pod.pod,
    context.related,
  );
  return meant && at === undefined
    ? {
        details: `It uses the local socket \`${path}\`, because its host is not set or is \`localhost\`. Set the host to Service \`${meant.metadata.name}\`.`,
      }
    : undefined;
}
