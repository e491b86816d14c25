import type { Lesson } from '../lesson.ts';
import { isReady, lessonWorkloads } from '../lesson-state.ts';
import { nginxDeployment } from './web.ts';

const topic = 'rbac';

export const rbac: readonly Lesson[] = [
  {
    id: 'missing-role',
    topic,
    title: { en: 'RBAC: Roles and RoleBindings', ko: 'RBAC: 롤과 롤바인딩' },
    concept: {
      en: 'With role-based access control, a Role lists allowed actions. A RoleBinding grants it to a user or a ServiceAccount.',
      ko: '역할 기반 접근 제어에서 롤은 허용할 동작을 나열합니다. 롤바인딩은 그 롤을 사용자나 서비스어카운트에 부여합니다.',
    },
    docs: 'reference/access-authn-authz/rbac',
    task: {
      en: 'The ServiceAccount `robot` cannot list the pods in this namespace. Allow that, but do not allow it to delete pods.',
      ko: '`robot` 서비스어카운트는 이 네임스페이스의 파드 목록을 볼 수 없습니다. 목록 조회는 허용하되 파드 삭제는 허용하지 마세요.',
    },
    setup: `
apiVersion: v1
kind: ServiceAccount
metadata: { name: robot }
`,
    queries: [
      'kubectl auth can-i list pods --as=system:serviceaccount:{namespace}:robot',
      'kubectl auth can-i delete pods --as=system:serviceaccount:{namespace}:robot',
    ],
    hints: [
      {
        en: '`kubectl auth can-i list pods --as=system:serviceaccount:lesson-missing-role:robot` checks its permission.',
        ko: '`kubectl auth can-i list pods --as=system:serviceaccount:lesson-missing-role:robot`으로 권한을 확인할 수 있습니다.',
      },
      {
        en: 'A Role lists the permissions: `kubectl create role reader --verb=list --resource=pods`',
        ko: '롤은 권한을 나열합니다: `kubectl create role reader --verb=list --resource=pods`',
      },
      {
        en: 'A RoleBinding grants them: `kubectl create rolebinding robot-reads --role=reader --serviceaccount=lesson-missing-role:robot`',
        ko: '롤바인딩은 그 권한을 부여합니다: `kubectl create rolebinding robot-reads --role=reader --serviceaccount=lesson-missing-role:robot`',
      },
    ],
    check: (state) => state.outputs[0]?.trim() === 'yes' && state.outputs[1]?.startsWith('no') === true,
    summary: {
      en: 'RBAC denies everything that no binding grants. There are no deny rules.',
      ko: 'RBAC는 바인딩이 부여하지 않은 모든 요청을 거부합니다. 거부 규칙은 따로 없습니다.',
    },
  },
  {
    id: 'finalizer',
    topic,
    title: { en: 'Terminating: finalizers', ko: 'Terminating: 파이널라이저' },
    concept: {
      en: 'A finalizer is an entry in the metadata of an object that delays its deletion. The object stays Terminating until a controller has cleaned up and removed the entry.',
      ko: '파이널라이저는 오브젝트의 삭제를 늦추는 메타데이터 항목입니다. 컨트롤러가 정리를 마치고 항목을 지울 때까지 오브젝트는 Terminating 상태로 남습니다.',
    },
    docs: 'concepts/overview/working-with-objects/finalizers',
    task: {
      en: 'Remove the pod `old`, and keep the Deployment `web`. Deleting the pod is not enough.',
      ko: '`old` 파드는 없애고 `web` 디플로이먼트는 남겨야 합니다. 삭제 명령만으로는 되지 않습니다.',
    },
    setup: `
apiVersion: v1
kind: Pod
metadata: { name: old, finalizers: [lesson/archive] }
spec: { containers: [{ name: nginx, image: nginx }] }
${nginxDeployment('web')}`,
    hints: [
      {
        en: 'Run `kubectl delete pod old --wait=false`. Then look at `metadata` in `kubectl get pod old -o yaml`.',
        ko: '`kubectl delete pod old --wait=false` 다음 `kubectl get pod old -o yaml`에서 `metadata`를 보세요.',
      },
      {
        en: 'The finalizer `lesson/archive` blocks the deletion. The controller that should remove it no longer exists.',
        ko: '`lesson/archive` 파이널라이저가 삭제를 막고 있습니다. 이를 제거해야 할 컨트롤러가 더는 없습니다.',
      },
      {
        en: `\`kubectl patch pod old --type=merge -p '{"metadata":{"finalizers":null}}'\``,
        ko: `\`kubectl patch pod old --type=merge -p '{"metadata":{"finalizers":null}}'\``,
      },
    ],
    check: (state) => isReady(state, 'web') && !lessonWorkloads(state).some(({ name }) => name === 'old'),
    summary: {
      en: 'An object is deleted when its last finalizer is gone. Removing a finalizer by hand skips the cleanup that it protects.',
      ko: '오브젝트는 마지막 파이널라이저가 없어지면 삭제됩니다. 파이널라이저를 직접 제거하면 해당 정리 작업을 건너뜁니다.',
    },
  },
];
