import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { type Kubeconfig, kubeconfigText, readKubeconfig } from '../../kubeconfig/kubeconfig.ts';
import type { ExtendedTerminal } from '../../terminal.ts';

export function kubeconfigOf({ terminal }: Call): NonNullable<ExtendedTerminal['kubeconfig']> {
  if (terminal.kubeconfig === undefined)
    throw new Failure('error: this terminal has no kubeconfig, because its server and user are fixed');
  return terminal.kubeconfig;
}

export async function currentKubeconfig(call: Call): Promise<Kubeconfig> {
  return readKubeconfig(await kubeconfigOf(call).read());
}

/** Applies `change` to the kubeconfig and writes the result. */
export async function changeConfig(call: Call, change: (config: Kubeconfig) => Kubeconfig): Promise<void> {
  const before = await currentKubeconfig(call);
  const text = kubeconfigText(change(before));
  // Write only if something changed, because writing drops the user's comments.
  if (text !== kubeconfigText(before)) await kubeconfigOf(call).write(text);
}

/** Returns the command's single argument. */
export function singleArgument({ flags }: Call, what: string): string {
  const [arg = '', ...more] = flags.args;
  if (more.length > 0) throw new Failure(`error: Unexpected args: [${flags.args.join(' ')}]`);
  if (arg === '') throw new Failure(`error: you must specify a non-empty ${what} name`);
  return arg;
}
