import { VirtualClock } from '../../base/clock.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { holdUntilStarted } from './hold-until-started.ts';

function rig() {
  const clock = new VirtualClock(0);
  let allowed: true | undefined;
  let finish: (value?: unknown) => void = () => undefined;
  const inner = { authorize: () => Promise.resolve({ allowed, reason: '' }) } as unknown as Authorizer;
  const authorizer = holdUntilStarted(inner, new Promise((resolve) => (finish = resolve)), clock);
  const authorize = async (resourceRequest: boolean): Promise<boolean | undefined> =>
    (await authorizer.authorize({ resourceRequest } as RequestAttributes)).allowed;
  return { clock, authorize, finish, grant: () => (allowed = true) };
}

test('an early request gets the decision of the started server', async () => {
  const { clock, authorize, finish, grant } = rig();
  const early = authorize(true);
  await clock.advanceAsync(1_000);
  grant();
  finish();
  expect(await early).toBe(true);
});

test('a request waits for at most ten seconds', async () => {
  const { clock, authorize } = rig();
  const early = authorize(true);
  await clock.advanceAsync(1);
  await clock.advanceAsync(11_000);
  expect(await early).toBeUndefined();
});

test('health checks, allowed requests and later requests do not wait', async () => {
  const [starting, started] = [rig(), rig()];
  expect(await starting.authorize(false)).toBeUndefined();
  starting.grant();
  expect(await starting.authorize(true)).toBe(true);
  started.finish();
  expect(await started.authorize(true)).toBeUndefined();
});
