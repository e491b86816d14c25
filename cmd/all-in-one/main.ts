import { must } from '../../pkg/base/assert.ts';
import { splitComponents } from './split-components.ts';

type Main = (argv: readonly string[]) => Promise<void>;

const programs: Readonly<Record<string, () => Promise<{ readonly main: Main }>>> = {
  etcd: () => import('../etcd/main.ts'),
  'kube-apiserver': () => import('../kube-apiserver/main.ts'),
  'kube-controller-manager': () => import('../kube-controller-manager/main.ts'),
  'kube-scheduler': () => import('../kube-scheduler/main.ts'),
};

const usage = `usage: coxswain all-in-one PROGRAM [flags] -- PROGRAM [flags] ...

Runs several programs of the control plane in one process, each with its own flags and ports: ${Object.keys(programs).join(', ')}.
They take less memory and start sooner than processes of their own, but share one processor, and end together.
`;

/** Runs programs of the control plane in this process. When one ends, the others are stopped and the process ends. */
export async function main(words: readonly string[]): Promise<void> {
  if (words.length === 0 || words[0] === '--help') {
    process.stdout.write(usage);
    return;
  }
  await Promise.all(
    splitComponents(words, Object.keys(programs)).map(async ({ program, argv }) => {
      const { main: run } = must(await programs[program]?.(), `${program} is one of the programs`);
      await run(argv);
    }),
  );
}
