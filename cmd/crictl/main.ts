import { runCrictl } from '../../pkg/crictl/crictl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  await runCrictl(argv);
}
