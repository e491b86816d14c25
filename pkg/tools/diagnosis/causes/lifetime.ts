import { isSidecar } from '../../../api/pod.ts';
import { commandLine } from '../rules/containers.ts';
import { shellSyntax } from './command-line.ts';
import { configuredAddresses, serviceAt } from './destinations.ts';
import { commandOf, type Cause, type Failure } from './failure.ts';
import { listenersOf } from './listeners.ts';
import { mountedFiles, referenceName } from './mounts.ts';

const daemon =
  /(^|[\s;/])nginx(\s+-[cg] \S+)*\s*(;|&&|$)|(^|[\s;/])httpd(?!.* -\w*f|.*FOREGROUND)( [^;&]*)?$|[^&]&$|\bservice \S+ start\b|--(daemon(ize)?|fork)\b(?![ =](no|off|false))|\b(pg_ctl\b.* start|pm2 start|apache2?ctl start)\b/;

/** Explains a container that exits successfully although it should keep running. */
export function earlyExit(failure: Failure): Cause | undefined {
  const { view, context } = failure;
  const { command = [], stdin } = view.spec;
  const line = commandLine(view.spec).trim();
  const syntax = command.length === 0 ? undefined : shellSyntax(commandOf(failure), '`command`');
  if (syntax !== undefined) return syntax;
  if (daemon.test(line))
    return {
      details:
        'The command starts its server in the background and exits, which ends the container. Run the server in the foreground.',
    };
  const file = mountedFiles(view, context.related, 'ConfigMap').find(({ text = '' }) =>
    /^[ \t]*(daemon(ize)?|fork)[ :=]+(yes|on|true)\b/im.test(text),
  );
  if (file !== undefined)
    return {
      details: `Key \`${file.key}\` of ${referenceName(file.source)} makes the server a daemon, so its first process exits. Run it in the foreground.`,
    };
  if (/^(\S*\/)?(\w*sh|python3?|node|cat)$/.test(line) && !stdin)
    return {
      details: `\`${line}\` reads its standard input, which is empty, and exits. Set \`stdin\` and \`tty\`, or run a long-lived command.`,
    };
  return command.length === 0 ? undefined : { details: "Its `command` replaces the image's entrypoint, and finishes." };
}

/** Explains an init container that cannot finish. */
export function endlessInit({ view, context, workload }: Failure, log: readonly string[]): Cause | undefined {
  const { spec, status, isInit } = view;
  if (!isInit || isSidecar(spec) || status.state?.running === undefined) return undefined;
  const line = commandLine(spec).trim();
  const pinged =
    /\bping\b/.test(line) &&
    !/redis-cli|admin/.test(line) &&
    configuredAddresses(view, context.related)
      .map(({ host, origin }) =>
        origin === 'command' ? serviceAt(host, workload.namespace, context.related) : undefined,
      )
      .find((service) => service?.spec?.clusterIP && service.spec.clusterIP !== 'None');
  if (pinged)
    return {
      details: `It waits for a ping, but the IP of Service \`${pinged.metadata.name}\` forwards only the Service's ports. Connect to one, for example with \`nc -z\`.`,
    };
  const isServer =
    (listenersOf(view, context.related).length > 0 && !/[;&|\n]/.test(line)) ||
    (!/[^&>]&[^&>]|pg_ctl|\.sh\b/.test(line) &&
      log
        .slice(-3)
        .some((one) => /\blistening on\b|ready to accept connections/i.test(one) && !/wait|not /i.test(one)));
  const isEndless = /sleep inf|tail -[fF]|while (true|:)/.test(line) && !/\b(break|exit|kill)\b/.test(line);
  return isServer || isEndless
    ? {
        details: `It ${isServer ? 'runs a server, and ' : ''}never exits. To make it a sidecar, set \`restartPolicy: Always\` on it.`,
      }
    : undefined;
}
