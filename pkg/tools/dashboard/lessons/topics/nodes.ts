import type { Model } from '../../../diagnosis/model/model.ts';
import type { Lesson } from '../lesson.ts';
import { lessonPods } from '../lesson-state.ts';

const topic = 'nodes';

/**
 * A shell function that signals two of the three etcd members, which all run on the control plane node. A running
 * kubelet restarts frozen members after 90 seconds, because they fail their probes.
 */
const members = `members() { for p in /proc/[0-9]*; do
  if tr '\\0' ' ' < $p/cmdline 2>/dev/null | grep -q -- '--name=etcd-[12] '; then kill -$1 \${p#/proc/}; fi
done; }`;

const etcdctl =
  'ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key';

/** Reports whether this is a Coxswain cluster with one control plane node, which these lessons' scripts assume. */
export function hasNodeShells({ nodes, cluster }: Model): boolean {
  const names = new Set(nodes.map(({ name }) => name));
  return names.has('m-k8s') && !names.has('m2-k8s') && cluster.has('pods/kube-system/kube-scheduler-m-k8s');
}

/** These lessons are set up and solved in a shell on a node. Their checks look at the effects in the API. */
export const nodeLessons: readonly Lesson[] = [
  {
    id: 'static-pod',
    topic,
    title: { en: 'Static pods', ko: '스태틱 파드' },
    concept: {
      en: 'The kubelet runs static pods from manifest files on its node, without the API server. It reports errors in these files only in its own log.',
      ko: 'kubelet은 API 서버 없이 노드의 매니페스트 파일로 스태틱 파드를 실행합니다. 파일의 오류는 kubelet 로그에만 남습니다.',
    },
    docs: 'tasks/configure-pod-container/static-pod',
    task: {
      en: 'The kubelet on `w1-k8s` should run a static pod, but its manifest has a syntax error. Get the pod running.',
      ko: '`w1-k8s`의 kubelet이 스태틱 파드를 실행해야 하지만 매니페스트에 구문 오류가 있습니다. 파드가 실행되게 하세요.',
    },
    onNode: {
      name: 'w1-k8s',
      script: `echo '{apiVersion: v1, kind: Pod, metadata: {name: hello, namespace: lesson-static-pod}, spec: {containers: [{name: hello, image: nginx}]}' > /etc/kubernetes/manifests/hello.yaml`,
    },
    hints: [
      {
        en: "The API server does not know about this pod. Read the kubelet's log on the node: `journalctl -u kubelet -n 20`",
        ko: 'API 서버는 이 파드를 모릅니다. 노드에서 kubelet 로그를 보세요: `journalctl -u kubelet -n 20`',
      },
      {
        en: 'A closing brace is missing at the end of the line. Run the command again with one more `}`.',
        ko: '줄 끝에서 중괄호가 닫히지 않았습니다. `}`를 하나 더 붙여 명령을 다시 입력하세요.',
      },
    ],
    check: (state) =>
      lessonPods(state).some(
        ({ pod, state }) => state === 'ready' && pod.metadata.annotations?.['kubernetes.io/config.source'] === 'file',
      ),
    summary: {
      en: 'The control plane also runs as static pods from `/etc/kubernetes/manifests`. Delete `hello.yaml` there to remove this pod.',
      ko: '컨트롤 플레인도 `/etc/kubernetes/manifests`의 스태틱 파드로 실행됩니다. 이 파드를 제거하려면 그곳의 `hello.yaml`을 삭제하세요.',
    },
  },
  {
    id: 'expired-certificate',
    topic,
    title: { en: 'Renew a certificate', ko: '인증서 갱신하기' },
    concept: {
      en: 'kubeadm authenticates the administrator and the components with client certificates. The API server rejects a certificate after it expires.',
      ko: 'kubeadm은 관리자와 컴포넌트를 클라이언트 인증서로 인증합니다. 인증서가 만료되면 API 서버가 거부합니다.',
    },
    docs: 'tasks/administer-cluster/kubeadm/kubeadm-certs',
    task: {
      en: 'The client certificate in `/etc/kubernetes/admin.conf` has expired. Renew it, and use that kubeconfig to create the ConfigMap `renewed` in `lesson-expired-certificate`.',
      ko: '`/etc/kubernetes/admin.conf`의 클라이언트 인증서가 만료되었습니다. 갱신한 다음, 그 kubeconfig로 `lesson-expired-certificate`에 `renewed` 컨피그맵을 만드세요.',
    },
    onNode: {
      name: 'm-k8s',
      script: `openssl req -new -newkey rsa:2048 -nodes -keyout old.key -subj "/O=kubeadm:cluster-admins/CN=kubernetes-admin" -out old.csr
openssl x509 -req -in old.csr -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial 7 -not_before 20200101000000Z -not_after 20210101000000Z -out old.crt
kubectl --kubeconfig=/etc/kubernetes/admin.conf config set-credentials kubernetes-admin --client-certificate=old.crt --client-key=old.key --embed-certs
rm old.key old.csr old.crt`,
    },
    queries: ['kubectl get configmap renewed --ignore-not-found -o name'],
    hints: [
      {
        en: '`kubeadm certs check-expiration` lists the certificates on the node and their expiry dates.',
        ko: '`kubeadm certs check-expiration`에 이 노드의 모든 인증서와 만료일이 나옵니다.',
      },
      { en: '`kubeadm certs renew admin.conf`', ko: '`kubeadm certs renew admin.conf`' },
      {
        en: '`kubectl --kubeconfig=/etc/kubernetes/admin.conf create configmap renewed -n lesson-expired-certificate`',
        ko: '`kubectl --kubeconfig=/etc/kubernetes/admin.conf create configmap renewed -n lesson-expired-certificate`',
      },
    ],
    check: (state) => state.outputs[0]?.includes('renewed') === true,
    summary: {
      en: "kubeadm's certificates are valid for one year. After they expire, pods keep running, but the cluster cannot be managed.",
      ko: 'kubeadm의 인증서는 1년 동안 유효합니다. 만료되면 파드는 계속 실행되지만 클러스터를 관리할 수 없습니다.',
    },
  },
  {
    id: 'lost-quorum',
    topic,
    title: { en: 'etcd quorum', ko: 'etcd 정족수' },
    concept: {
      en: 'etcd stores all objects of the cluster. It commits a write only when a majority of its members have it.',
      ko: 'etcd는 클러스터의 모든 오브젝트를 저장합니다. 멤버 과반수가 받은 쓰기만 커밋합니다.',
    },
    docs: 'tasks/administer-cluster/configure-upgrade-etcd',
    task: {
      en: 'Two of the three etcd members are not responding. Try to create the ConfigMap `decided`, observe the result, and restore the cluster so that it is stored. This lesson needs a cluster from `make up` or `coxswain create --etcd-members 3`.',
      ko: 'etcd 멤버 셋 중 둘이 응답하지 않습니다. `decided` 컨피그맵을 만들어 보고 결과를 확인한 다음, 컨피그맵이 저장되도록 클러스터를 복구하세요. 이 레슨에는 `make up` 또는 `coxswain create --etcd-members 3`으로 만든 클러스터가 필요합니다.',
    },
    onNode: {
      name: 'm-k8s',
      script: `${members}
if grep -q name=etcd-2 /etc/kubernetes/manifests/etcd.yaml; then systemctl stop kubelet; members STOP
else echo 'This cluster has one etcd member. Create one with --etcd-members 3.'; fi`,
    },
    queries: ['kubectl get configmap decided --ignore-not-found -o name'],
    hints: [
      {
        en: "In the node's shell, `kubectl get --raw '/readyz?verbose' --request-timeout=20s` shows the failing check.",
        ko: `셸에서 \`kubectl get --raw '/readyz?verbose' --request-timeout=20s\`를 하면 실패하는 부분이 나옵니다.`,
      },
      {
        en: 'Two etcd processes are paused with SIGSTOP, and the kubelet is stopped. Run `members CONT; systemctl start kubelet` in the same shell. Then check whether `decided` exists: a write that timed out can still be committed. If not, create it again.',
        ko: 'etcd 프로세스 두 개가 SIGSTOP으로 일시 중지되었고, kubelet도 중지되어 있습니다. 같은 셸에서 `members CONT; systemctl start kubelet`을 실행한 뒤 `decided`가 있는지 확인하세요. 시간 초과된 쓰기도 나중에 커밋될 수 있습니다. 없으면 다시 만드세요.',
      },
    ],
    check: (state) => state.outputs[0]?.includes('decided') === true,
    summary: {
      en: 'etcd needs a majority. Three members tolerate one failure, five tolerate two, and two tolerate none.',
      ko: 'etcd에는 과반수가 필요합니다. 멤버가 셋이면 장애 하나를, 다섯이면 둘을 견디고, 둘이면 장애를 견디지 못합니다.',
    },
  },
  {
    id: 'restored-backup',
    topic,
    title: { en: 'Restore an etcd snapshot', ko: 'etcd 스냅샷 복원하기' },
    concept: {
      en: 'An etcd snapshot is a backup of all objects in the cluster. Restoring it returns the whole cluster to that point in time.',
      ko: 'etcd 스냅샷은 클러스터의 모든 오브젝트에 대한 백업입니다. 복원하면 클러스터 전체가 그 시점으로 돌아갑니다.',
    },
    docs: 'tasks/administer-cluster/configure-upgrade-etcd',
    task: {
      en: 'After the snapshot `/var/lib/lesson.db` was taken, the ConfigMap `kept` was deleted and `accident` was created. Restore the snapshot. This discards all later changes, including those of other users.',
      ko: '`/var/lib/lesson.db` 스냅샷을 만든 뒤에 `kept` 컨피그맵이 삭제되고 `accident`가 생성되었습니다. 스냅샷을 복원하세요. 다른 사용자의 변경을 포함해 이후의 모든 변경이 사라집니다.',
    },
    setup: `
apiVersion: v1
kind: ConfigMap
metadata: { name: accident }
`,
    onNode: {
      name: 'm-k8s',
      script: `kubectl -n lesson-restored-backup delete configmap accident
kubectl -n lesson-restored-backup create configmap kept
${etcdctl} snapshot save /var/lib/lesson.db
kubectl -n lesson-restored-backup delete configmap kept
kubectl -n lesson-restored-backup create configmap accident`,
    },
    queries: ['kubectl get configmaps -o name'],
    hints: [
      {
        en: 'Restore the snapshot into a new data directory: `ETCDCTL_API=3 etcdctl snapshot restore /var/lib/lesson.db --data-dir=/var/lib/etcd-$(date +%s)`',
        ko: '스냅샷을 새 데이터 디렉터리에 복원하세요: `ETCDCTL_API=3 etcdctl snapshot restore /var/lib/lesson.db --data-dir=/var/lib/etcd-$(date +%s)`',
      },
      {
        en: 'etcd is a static pod. In `/etc/kubernetes/manifests/etcd.yaml`, point the data volume at the new directory.',
        ko: 'etcd는 스태틱 파드입니다. `/etc/kubernetes/manifests/etcd.yaml`에서 데이터 볼륨이 새 디렉터리를 가리키게 하세요.',
      },
      {
        en: `\`sed -i "s#path: /var/lib/etcd.*#path: $(ls -td /var/lib/etcd-* | head -1)#" /etc/kubernetes/manifests/etcd.yaml\`, and wait a minute.`,
        ko: `\`sed -i "s#path: /var/lib/etcd.*#path: $(ls -td /var/lib/etcd-* | head -1)#" /etc/kubernetes/manifests/etcd.yaml\`을 하고 1분쯤 기다리세요.`,
      },
    ],
    check: (state) =>
      /configmap\/kept/.test(state.outputs[0] ?? '') && !/configmap\/accident/.test(state.outputs[0] ?? ''),
    summary: {
      en: 'An etcd snapshot contains every object, but not the data in volumes. Test your restores before you need them.',
      ko: 'etcd 스냅샷에는 모든 오브젝트가 들어 있지만 볼륨의 데이터는 없습니다. 필요해지기 전에 복원을 테스트하세요.',
    },
  },
];
