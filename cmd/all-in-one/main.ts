import { must } from '../../pkg/base/assert.ts';
import { splitComponents } from './split-components.ts';

type Main = (argv: readonly string[]) => Promise<void>;

const components: Readonly<Record<string, () => Promise<{ readonly main: Main }>>> = {
  etcd: () => import('../etcd/main.ts'),
  'kube-apiserver': () => import('../kube-apiserver/main.ts'),
  'kube-controller-manager': () => import('../kube-controller-manager/main.ts'),
  'kube-scheduler': () => import('../kube-scheduler/main.ts'),
};

const usage = `Usage: coxswain all-in-one COMPONENT [flags] -- COMPONENT [flags] ...

Run several control-plane components in one process, each with its own flags and ports. They use less
memory and start faster than separate processes, but share one CPU core and exit together.

Components: ${Object.keys(components).join(', ')}
`;

/** Runs control-plane components in this process. If one exits, the others are stopped and the process exits. */
export async function main(args: readonly string[]): Promise<void> {
  if (args.length === 0 || args[0] === '--help') {
    process.stdout.write(usage);
    return;
  }
  await Promise.all(
    splitComponents(args, Object.keys(components)).map(async ({ component, argv }) => {
      const { main: run } = must(await components[component]?.(), `${component} is a known component`);
      await run(argv);
    }),
  );
}
