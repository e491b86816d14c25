import { runCrictl } from '../../pkg/cri/ctl/crictl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  await runCrictl(argv);
}
