import type { Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';
import { runInTerminal } from '../terminal/run-command.ts';

const firstCommand = 'kubectl create deployment web --image=nginx --replicas=3';

const labels = {
  title: { en: 'A Kubernetes cluster in your browser', ko: '브라우저에서 실행되는 쿠버네티스 클러스터' },
  summary: {
    en: 'The control plane and kubectl run in this tab, and the containers are simulated, so there is nothing to install.',
    ko: '컨트롤 플레인과 kubectl은 이 탭에서 실행되고 컨테이너는 시뮬레이션되므로 아무것도 설치할 필요가 없습니다.',
  },
  run: { en: 'Run this command', ko: '이 명령 실행' },
  lesson: { en: 'Start lesson 1', ko: '실습 1 시작' },
} as const satisfies Readonly<Record<string, Text>>;

/** The playground's first screen, shown while the cluster has no workloads. */
export function Welcome({ store }: { readonly store: Store }) {
  return (
    <div class="welcome">
      <h1>{store.t(labels.title)}</h1>
      <p>{store.t(labels.summary)}</p>
      <code>
        {firstCommand.split(' ').map((word) => (
          <span>{word} </span>
        ))}
      </code>
      <div>
        <button class="primary" onClick={() => runInTerminal(store, firstCommand)}>
          {store.t(labels.run)}
        </button>
        <button class="secondary" onClick={() => store.update({ lesson: 'first-pod' })}>
          {store.t(labels.lesson)}
        </button>
      </div>
    </div>
  );
}
