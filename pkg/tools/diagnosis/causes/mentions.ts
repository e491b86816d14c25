import { checkAddress } from './connections.ts';
import { unsetVariable } from './environment.ts';
import { firstCause, ifMistake, type Cause, type Join } from './failure.ts';
import { isLoopback, observedListeners } from './listeners.ts';
import { misplacedFile, missingKey } from './missing-files.ts';
import { mountAt, mountedFiles, sourcesOf } from './mounts.ts';
import { environmentOf } from './variables.ts';

/**
 * Checks everything that a message mentions, whatever its wording. Since the message may be no complaint at all, only a
 * clear mistake counts, such as a file that is mounted elsewhere, or a Service with another port.
 */
export const mentionCause: Join = ({ line, paths, addresses, variables }, failure) => {
  const { view, context } = failure;
  const environment = environmentOf(view, context.related, 'ConfigMap');
  const ofPath = (path: string): Cause | undefined => {
    const at = mountAt(view, path);
    if (!path.startsWith('/') || mountedFiles(view, context.related).some(({ location }) => location === path))
      return undefined;
    if (at === undefined)
      return /cop(y|ied)|\bcp\b|writ|wrote|render|generat|sav/i.test(line) ? undefined : misplacedFile(path, failure);
    return sourcesOf(at.volume).length > 0 ? missingKey(path, at, failure) : undefined;
  };
  const ofVariable = (name: string): Cause | undefined => {
    if (environment.variables.some((one) => one.name === name)) return undefined;
    const cause = unsetVariable(name, environmentOf(view, context.related), failure);
    const isRequested = line.includes(`\${${name}}`) || /variable|\benv\b|provide|specify/i.test(line);
    return isRequested && cause && !/default|optional|if /i.test(line) ? { ...cause, mayBeIntended: false } : cause;
  };
  const isOwn = (host: string, port: number): boolean =>
    host === '0.0.0.0' ||
    (isLoopback(host) &&
      (/listen|serv|run|start|bind/i.test(line) ||
        observedListeners(view, context.related).some((one) => one.port === port)));
  const checks = [
    ...paths.map((path) => () => ofPath(path)),
    ...addresses.map(
      ({ host, port }) =>
        () =>
          port === undefined || isOwn(host, port) ? undefined : checkAddress({ host, port }, failure),
    ),
    ...variables.map((name) => () => ofVariable(name)),
  ];
  return firstCause(checks, (check) => ifMistake(check()));
};
