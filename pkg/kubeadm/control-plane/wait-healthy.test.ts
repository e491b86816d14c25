import { VirtualClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { createFixture, nodeOf } from '../testing/fixture.ts';
import { waitForComponent } from './wait-healthy.ts';

test.each([
  ['kube-apiserver', ['etcd', 'kube-apiserver']],
  ['kube-scheduler', ['kube-scheduler']],
] as const)('the timeout of %s reports on the logs of %j', async (component, names) => {
  const fixture = createFixture({ checkHealth: () => Promise.reject(new Error('refused')) });
  const clock = new VirtualClock();
  const timeouts = { ...defaultTimeouts, controlPlaneComponentHealthCheck: '100ms' };
  const failure = waitForComponent(component, nodeOf().endpoint, { ...fixture.context, clock }, timeouts).catch(
    errorMessage,
  );
  await clock.advanceAsync(1000);
  expect(String(await failure).match(/\S+(?= has written no log)/g)).toEqual(names);
  fixture.remove();
});
