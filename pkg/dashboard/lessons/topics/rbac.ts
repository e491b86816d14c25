import type { Lesson } from '../lesson.ts';
import { ownWorkloads, runs } from '../lesson-state.ts';
import { webServers } from './web.ts';

const topic = 'rights';

export const rights: readonly Lesson[] = [
  {
    id: 'missing-role',
    topic,
    title: { en: 'A robot without rights', ko: '권한 없는 로봇' },
    task: {
      en: 'Programs that run as the ServiceAccount `robot` may not list the pods of this namespace. Allow it.',
      ko: '`robot` 서비스 어카운트로 실행되는 프로그램은 이 네임스페이스의 파드 목록을 볼 수 없습니다. 허용하세요.',
    },
    setup: `
apiVersion: v1
kind: ServiceAccount
metadata: { name: robot }
`,
    look: 'kubectl auth can-i list pods --as=system:serviceaccount:{namespace}:robot',
    hints: [
      {
        en: '`kubectl auth can-i list pods --as=system:serviceaccount:lesson-missing-role:robot` asks in its name.',
        ko: '`kubectl auth can-i list pods --as=system:serviceaccount:lesson-missing-role:robot`으로 그 이름으로 물어볼 수 있습니다.',
      },
      {
        en: 'A role says what is allowed: `kubectl create role reader --verb=list --resource=pods`',
        ko: '롤은 무엇을 허용하는지 정합니다: `kubectl create role reader --verb=list --resource=pods`',
      },
      {
        en: 'A binding says to whom: `kubectl create rolebinding robot-reads --role=reader --serviceaccount=lesson-missing-role:robot`',
        ko: '롤바인딩은 누구에게인지 정합니다: `kubectl create rolebinding robot-reads --role=reader --serviceaccount=lesson-missing-role:robot`',
      },
    ],
    check: ({ said }) => said.trim() === 'yes',
    after: {
      en: 'Everything is forbidden until a role allows it and a binding gives that role to somebody; no rule takes a right away.',
      ko: '롤이 허용하고 바인딩이 그 롤을 누군가에게 주기 전에는 모두 금지이며, 권한을 빼앗는 규칙은 없습니다.',
    },
  },
  {
    id: 'finalizer',
    topic,
    title: { en: 'A pod that will not go', ko: '사라지지 않는 파드' },
    task: {
      en: 'The pod `old` has to go, and the Deployment `web` has to stay. Deleting alone is not enough.',
      ko: '`old` 파드는 없애고 `web` 디플로이먼트는 남겨야 합니다. 삭제 명령만으로는 되지 않습니다.',
    },
    setup: `
apiVersion: v1
kind: Pod
metadata: { name: old, finalizers: [lesson/archive] }
spec: { containers: [{ name: nginx, image: nginx }] }
${webServers('web')}`,
    hints: [
      {
        en: '`kubectl delete pod old --wait=false`, then `kubectl get pod old -o yaml`: look at `metadata`.',
        ko: '`kubectl delete pod old --wait=false` 다음 `kubectl get pod old -o yaml`에서 `metadata`를 보세요.',
      },
      {
        en: 'The finalizer `lesson/archive` holds it until some program has done its work and takes it away. That program is gone.',
        ko: '`lesson/archive` 파이널라이저가 붙잡고 있습니다. 어떤 프로그램이 할 일을 마치고 떼어야 하는데 그 프로그램이 없습니다.',
      },
      {
        en: `\`kubectl patch pod old --type=merge -p '{"metadata":{"finalizers":null}}'\``,
        ko: `\`kubectl patch pod old --type=merge -p '{"metadata":{"finalizers":null}}'\``,
      },
    ],
    check: (seen) => runs(seen, 'web') && !ownWorkloads(seen).some(({ name }) => name === 'old'),
    after: {
      en: 'Deleting is a request; an object goes when its last finalizer is gone, and taking one away by hand skips the work that it stood for.',
      ko: '삭제는 요청일 뿐이고 객체는 마지막 파이널라이저가 없어져야 사라집니다. 직접 떼면 그 파이널라이저가 보장하던 작업은 건너뜁니다.',
    },
  },
];
