import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { invokingUser } from '../../host/host-user.ts';
import { hostCredentials } from '../../images/outbound/host-credentials.ts';
import { followEngine, unlessMissing, type EngineProgress } from './engine.ts';

/** An official image for amd64 and arm64, in which the node image can be built. */
export const officialImage = 'node:26-trixie-slim';

/** Whether the engine has an image. If `architecture` is given, a copy that would run under emulation does not count. */
export async function hasImage(docker: Docker, name: string, architecture?: string): Promise<boolean> {
  const image: { readonly Architecture?: string } | undefined = await unlessMissing(docker.getImage(name).inspect());
  return image !== undefined && (architecture === undefined || (image.Architecture ?? architecture) === architecture);
}

/** Pulls an image unless the engine has it. It tries the user's login, and then no login. */
export async function pullImage(
  docker: Docker,
  name: string,
  progress: (detail: string) => void,
  architecture?: string,
): Promise<void> {
  if (await hasImage(docker, name, architecture)) return;
  progress(`pulling ${name}`);
  const report = ({ id, progressDetail: { current, total } = {} }: EngineProgress): void => {
    if (current !== undefined && total !== undefined && total > 0)
      progress(`pulling ${name}: layer ${id ?? ''} ${Math.round((100 * current) / total)} %`);
  };
  const platform = architecture === undefined ? {} : { platform: `linux/${architecture}` };
  const pull = async (options: object): Promise<void> => {
    await followEngine(docker, await docker.pull(name, { ...platform, ...options }), report);
  };
  try {
    const registry = name === officialImage ? 'docker.io' : (name.split('/')[0] ?? '');
    const authconfig = await hostCredentials(registry, invokingUser(process.env));
    if (authconfig === undefined) await pull({});
    else await pull({ authconfig }).catch((err: unknown) => pull({}).catch(() => Promise.reject(err)));
    if (!(await hasImage(docker, name, architecture)))
      throw new Error(`the registry returned no image for ${architecture ?? 'this engine'}`);
  } catch (cause) {
    throw new ClusterError(
      'missing-program',
      `Docker cannot pull ${name}: ${errorMessage(cause)}`,
      `check that "docker pull ${name}" works; it needs access to the registry, or a mirror or proxy in Docker's settings`,
      { cause },
    );
  }
}
