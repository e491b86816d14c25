import { Wait, type WaitStrategy } from 'testcontainers';

/**
 * Waits until the cluster of the container's current run is ready. The log of a reused container also has the lines of
 * its earlier runs, or may have lost the line to a rotation.
 */
export function clusterWaitStrategy(): WaitStrategy {
  const strategy = Wait.forLogMessage('the cluster is ready');
  const waitForLine = strategy.waitUntilReady.bind(strategy);
  strategy.waitUntilReady = async (container, ports) => {
    const { State: state } = await container.inspect();
    const startedAt = new Date(state.StartedAt);
    const lastCheck = state.Health?.Log?.at(-1);
    const isHealthy = lastCheck?.ExitCode === 0 && new Date(lastCheck.Start) > startedAt;
    if (!isHealthy) await waitForLine(container, ports, startedAt);
  };
  return strategy;
}
