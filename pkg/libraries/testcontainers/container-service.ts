/** Reaches the service of a node that is a container, through its control API. */
import type { StartedTestContainer } from 'testcontainers';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { ControlClient } from '../../cluster/host/control-client.ts';
import { adminFile } from '../../cluster/model/config/quick-node.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import type { Connect } from '../../cluster/service/send-call.ts';

export const controlPort = 6444;

export function connectControl(started: StartedTestContainer, kubeconfig: string): ControlClient {
  const credentials = parseKubeconfig(kubeconfig, { file: adminFile });
  return new ControlClient({ host: started.getHost(), port: started.getMappedPort(controlPort) }, credentials);
}

export function connectService(control: ControlClient): Connect {
  return async (input) => {
    const output = await control.send('POST', '/service', input);
    return {
      output,
      explainEnd: async () =>
        new ClusterError('not-up', 'the connection to the container has closed', "read the container's log"),
      [Symbol.dispose]: () => void output.destroy(),
    };
  };
}
