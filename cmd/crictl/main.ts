import { runCrictl } from '../../pkg/node/crictl/crictl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  await runCrictl(argv);
}
