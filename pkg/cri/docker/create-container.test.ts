import type Docker from 'dockerode';
import { createContainer } from './create-container.ts';
import { securityConfig } from './host-config.ts';
import type { HostEnvironment } from './host-environment.ts';

/** Docker 20.10 on a host where root lacks a capability. */
const rejected = ['PERFMON', 'BPF', 'CHECKPOINT_RESTORE'];
const engine = {
  createContainer: ({ HostConfig }: Docker.ContainerCreateOptions) => {
    const name = rejected.find((one) => HostConfig?.CapAdd?.includes(one));
    return name === undefined
      ? Promise.resolve(HostConfig)
      : Promise.reject(
          Object.assign(new Error('(HTTP code 400)'), {
            statusCode: 400,
            json: { message: `invalid CapAdd: unknown capability: "CAP_${name}"` },
          }),
        );
  },
} as unknown as Docker;

function create(environment: HostEnvironment, context: Parameters<typeof securityConfig>[0]): Promise<unknown> {
  return createContainer(engine, environment, () => ({ HostConfig: securityConfig(context, environment) }));
}

test('an older engine gives a privileged container all capabilities that it knows, and rejects others by name', async () => {
  const environment = {
    missingCapabilities: ['SYS_RESOURCE'],
    unknownCapabilities: new Set(),
    devices: () => [],
  } as never;
  await expect(create(environment, { capabilities: { add_capabilities: ['PERFMON'] } })).rejects.toMatchObject({
    statusCode: 400,
  });
  const { CapAdd: all } = (await create(environment, { privileged: true })) as Docker.HostConfig;
  expect(all).toHaveLength(37);
  expect(all).toContain('SYS_ADMIN');
});
