import type { ContainerRuntime } from '../contracts/container-runtime.ts';

export interface DeadSandboxDeps {
  readonly cri: Pick<ContainerRuntime, 'podSandboxStatus' | 'sandboxPid'>;
  readonly hasExited: (pid: number) => Promise<boolean>;
}

/**
 * Whether the sandbox is known to have exited. With a busy disk, containerd reports it as ready for seconds after that,
 * so this also looks at its process. Never rejects.
 */
export async function isSandboxDead({ cri, hasExited }: DeadSandboxDeps, id: string): Promise<boolean> {
  try {
    const pid = await cri.sandboxPid(id);
    if (pid !== undefined && (await hasExited(pid))) return true;
    return (await cri.podSandboxStatus(id)).state !== 'SANDBOX_READY';
  } catch {
    return false;
  }
}
