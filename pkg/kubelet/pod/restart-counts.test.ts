import type { PodStatus } from '../../generated/types/core-v1.ts';
import { ContainerHistory } from './container-history.ts';

describe.each(['containerStatuses', 'initContainerStatuses'])('the next restart count in %s', (list) => {
  const status = (restartCount: number, containerID?: string): PodStatus => ({
    [list]: [{ name: 'app', restartCount, containerID }],
  });

  test('follows the status that a new kubelet finds, although the runtime has lost the container', () => {
    const history = new ContainerHistory(status(3, 'containerd://a'));
    expect(history.nextRestartCount('app')).toBe(4);
    expect(history.nextRestartCount('other')).toBe(0);
  });

  test('follows each reported status, and never goes back', () => {
    const history = new ContainerHistory(undefined);
    history.note(status(5, 'containerd://b'));
    history.note(status(1, 'containerd://a'));
    history.note(status(0));
    expect(history.nextRestartCount('app')).toBe(6);
  });

  test('is the reported one while the container has no ID', () => {
    expect(new ContainerHistory(status(3)).nextRestartCount('app')).toBe(3);
  });
});
