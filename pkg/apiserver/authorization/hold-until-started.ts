import type { Clock } from '../../base/clock.ts';
import type { Authorizer, Decision } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';

const holdMs = 10_000;

/**
 * Decides again once the server has `started`, if a request for a resource is not allowed before that. Its role may not
 * have been written or read yet, and every component would retry in a loop. Health checks never wait.
 */
export function holdUntilStarted(authorizer: Authorizer, started: Promise<unknown>, clock: Clock): Authorizer {
  const held = new Set<() => void>();
  let hasStarted = false;
  void started.then(() => {
    hasStarted = true;
    for (const release of held) release();
  });
  const hold = (): Promise<void> =>
    new Promise((resolve) => {
      const release = (): void => {
        timer.cancel();
        held.delete(release);
        resolve();
      };
      const timer = clock.after(holdMs, release);
      held.add(release);
    });
  const authorizeEarly = async (attributes: RequestAttributes): Promise<Decision> => {
    const decision = await authorizer.authorize(attributes);
    if (decision.allowed !== undefined || !attributes.resourceRequest) return decision;
    if (!hasStarted) await hold();
    return authorizer.authorize(attributes);
  };
  return {
    authorize: (attributes) => (hasStarted ? authorizer.authorize(attributes) : authorizeEarly(attributes)),
    rulesFor: (user, namespace) => authorizer.rulesFor(user, namespace),
  };
}
