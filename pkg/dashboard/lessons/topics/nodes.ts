import type { Model } from '../../../diagnosis/model/model.ts';
import type { Lesson } from '../lesson.ts';
import { ownPods } from '../lesson-state.ts';

const topic = 'machines';

/**
 * Freezes and wakes two of the three members of etcd, which a cluster of `make up` has on one machine. A kubelet that runs
 * there starts them anew after a minute and a half, since they fail its probes.
 */
const members = `members() { for p in /proc/[0-9]*; do
  if tr '\\0' ' ' < $p/cmdline 2>/dev/null | grep -q -- 'etcd --name=etcd-[12] '; then kill -$1 \${p#/proc/}; fi
done; }`;

const etcdctl =
  'ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key';

/**
 * Whether a cluster is one of `make up` with a single control plane, by the names of its machines: the commands of these
 * lessons are for those.
 */
export function hasMachines({ nodes, cluster }: Model): boolean {
  const names = new Set(nodes.map(({ name }) => name));
  return names.has('m-k8s') && !names.has('m2-k8s') && cluster.has('pods/kube-system/kube-scheduler-m-k8s');
}

/** What the API tells nothing of is broken and mended in a shell; the checks look at what can be seen of it. */
export const machines: readonly Lesson[] = [
  {
    id: 'static-pod',
    topic,
    title: { en: 'A broken manifest', ko: '깨진 매니페스트' },
    task: {
      en: 'The kubelet of `w1-k8s` should run a pod from a file, without being asked by the API server. The file has a slip. Get the pod to run.',
      ko: '`w1-k8s`의 kubelet이 API 서버를 거치지 않고 파일에서 파드를 실행해야 하는데 파일에 실수가 있습니다. 파드가 실행되게 하세요.',
    },
    onMachine: {
      name: 'w1-k8s',
      script: `echo '{apiVersion: v1, kind: Pod, metadata: {name: hello, namespace: lesson-static-pod}, spec: {containers: [{name: hello, image: nginx}]}' > /etc/kubernetes/manifests/hello.yaml`,
    },
    hints: [
      {
        en: 'The API server knows nothing of this pod. Ask the kubelet, on its machine: `journalctl -u kubelet -n 20`',
        ko: 'API 서버는 이 파드를 모릅니다. 그 머신에서 kubelet에게 물어보세요: `journalctl -u kubelet -n 20`',
      },
      {
        en: 'A brace is open at the end of the line. Type the command again, with one `}` more.',
        ko: '줄 끝에서 중괄호가 닫히지 않았습니다. `}`를 하나 더 붙여 명령을 다시 입력하세요.',
      },
    ],
    check: (seen) =>
      ownPods(seen).some(
        ({ pod, state }) => state === 'ready' && pod.metadata.annotations?.['kubernetes.io/config.source'] === 'file',
      ),
    after: {
      en: 'The control plane itself starts this way, from `/etc/kubernetes/manifests`; this pod goes when you delete `hello.yaml` there.',
      ko: '컨트롤 플레인도 이렇게 `/etc/kubernetes/manifests`에서 시작하며, 이 파드는 그곳의 `hello.yaml`을 지우면 사라집니다.',
    },
  },
  {
    id: 'expired-certificate',
    topic,
    title: { en: 'An expired certificate', ko: '만료된 인증서' },
    task: {
      en: 'With `/etc/kubernetes/admin.conf` nobody gets in any more: its certificate has expired. Renew it, and make the ConfigMap `renewed` in `lesson-expired-certificate` with it.',
      ko: '`/etc/kubernetes/admin.conf`의 인증서가 만료되어 더는 접속할 수 없습니다. 갱신한 다음 그 파일로 `lesson-expired-certificate`에 `renewed` 컨피그맵을 만드세요.',
    },
    onMachine: {
      name: 'm-k8s',
      script: `openssl req -new -newkey rsa:2048 -nodes -keyout old.key -subj "/O=kubeadm:cluster-admins/CN=kubernetes-admin" -out old.csr
openssl x509 -req -in old.csr -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial 7 -days -1 -out old.crt
kubectl --kubeconfig=/etc/kubernetes/admin.conf config set-credentials kubernetes-admin --client-certificate=old.crt --client-key=old.key --embed-certs
rm old.key old.csr old.crt`,
    },
    look: 'kubectl get configmap renewed --ignore-not-found -o name',
    hints: [
      {
        en: '`kubeadm certs check-expiration` lists all certificates of the machine with their last day.',
        ko: '`kubeadm certs check-expiration`에 이 머신의 모든 인증서와 만료일이 나옵니다.',
      },
      { en: '`kubeadm certs renew admin.conf`', ko: '`kubeadm certs renew admin.conf`' },
      {
        en: '`kubectl --kubeconfig=/etc/kubernetes/admin.conf create configmap renewed -n lesson-expired-certificate`',
        ko: '`kubectl --kubeconfig=/etc/kubernetes/admin.conf create configmap renewed -n lesson-expired-certificate`',
      },
    ],
    check: ({ said }) => said.includes('renewed'),
    after: {
      en: 'Certificates of kubeadm last a year; pods run on without them, and nobody can change anything.',
      ko: 'kubeadm의 인증서는 1년 동안 유효하며, 만료되어도 파드는 계속 실행되지만 아무것도 바꿀 수 없습니다.',
    },
  },
  {
    id: 'lost-quorum',
    topic,
    title: { en: 'A lost quorum', ko: '잃어버린 정족수' },
    task: {
      en: 'Two of the three members of etcd do not answer any more. Try to make the ConfigMap `decided`, see what becomes of it, and get the cluster to keep it.',
      ko: 'etcd 멤버 셋 중 둘이 응답하지 않습니다. `decided` 컨피그맵을 만들어 보고 어떻게 되는지 확인한 다음, 클러스터가 저장하게 하세요.',
    },
    onMachine: {
      name: 'm-k8s',
      script: `${members}
systemctl stop kubelet; members STOP`,
    },
    look: 'kubectl get configmap decided --ignore-not-found -o name',
    hints: [
      {
        en: `In the shell: \`kubectl get --raw '/readyz?verbose' --request-timeout=20s\` names the part that fails.`,
        ko: `셸에서 \`kubectl get --raw '/readyz?verbose' --request-timeout=20s\`를 하면 실패하는 부분이 나옵니다.`,
      },
      {
        en: 'The members are frozen, and the kubelet that would start them anew is stopped. `members CONT; systemctl start kubelet` in the same shell wakes all. Then look whether `decided` is there: a write that nobody confirmed may still come true. If not, write again.',
        ko: '멤버는 멈춰 있고, 멤버를 다시 시작할 kubelet도 중지되어 있습니다. 같은 셸에서 `members CONT; systemctl start kubelet`으로 모두 깨운 뒤 `decided`가 있는지 보세요. 확인받지 못한 쓰기도 나중에 기록될 수 있습니다. 없으면 다시 쓰세요.',
      },
    ],
    check: ({ said }) => said.includes('decided'),
    after: {
      en: 'etcd writes only what most of its members have: of three one may be missing, of five two, and of two none.',
      ko: 'etcd는 멤버 과반수가 가진 것만 기록합니다. 셋이면 하나, 다섯이면 둘까지 빠져도 되고, 둘이면 하나도 빠질 수 없습니다.',
    },
  },
  {
    id: 'restored-backup',
    topic,
    title: { en: 'Back to the backup', ko: '백업으로 되돌리기' },
    task: {
      en: 'After the backup `/var/lib/lesson.db` somebody deleted the ConfigMap `kept` and made `accident`. Bring the cluster back to the backup. All that was made since is lost, the work of others too.',
      ko: '`/var/lib/lesson.db` 백업 뒤에 누군가 `kept` 컨피그맵을 지우고 `accident`를 만들었습니다. 클러스터를 백업 시점으로 되돌리세요. 그 뒤에 만든 것은 다른 사람의 것까지 모두 사라집니다.',
    },
    setup: `
apiVersion: v1
kind: ConfigMap
metadata: { name: accident }
`,
    onMachine: {
      name: 'm-k8s',
      script: `kubectl -n lesson-restored-backup delete configmap accident
kubectl -n lesson-restored-backup create configmap kept
${etcdctl} snapshot save /var/lib/lesson.db
kubectl -n lesson-restored-backup delete configmap kept
kubectl -n lesson-restored-backup create configmap accident`,
    },
    look: 'kubectl get configmaps -o name',
    hints: [
      {
        en: 'A backup becomes a folder first, a new one each time: `ETCDCTL_API=3 etcdctl snapshot restore /var/lib/lesson.db --data-dir=/var/lib/etcd-$(date +%s)`',
        ko: '백업을 먼저 새 폴더로 풉니다: `ETCDCTL_API=3 etcdctl snapshot restore /var/lib/lesson.db --data-dir=/var/lib/etcd-$(date +%s)`',
      },
      {
        en: 'etcd is a pod from a file. In `/etc/kubernetes/manifests/etcd.yaml`, give the volume with the data the new path.',
        ko: 'etcd는 파일에서 실행되는 파드입니다. `/etc/kubernetes/manifests/etcd.yaml`에서 데이터 볼륨의 경로를 새 폴더로 바꾸세요.',
      },
      {
        en: `\`sed -i "s#path: /var/lib/etcd.*#path: $(ls -td /var/lib/etcd-* | head -1)#" /etc/kubernetes/manifests/etcd.yaml\`, and wait a minute.`,
        ko: `\`sed -i "s#path: /var/lib/etcd.*#path: $(ls -td /var/lib/etcd-* | head -1)#" /etc/kubernetes/manifests/etcd.yaml\`을 하고 1분쯤 기다리세요.`,
      },
    ],
    check: ({ said }) => /configmap\/kept/.test(said) && !/configmap\/accident/.test(said),
    after: {
      en: 'A backup of etcd holds every object of the cluster and no data of its volumes; what was never restored once is no backup.',
      ko: 'etcd 백업에는 클러스터의 모든 객체가 들어 있지만 볼륨의 데이터는 없으며, 한 번도 복원해 보지 않은 것은 백업이 아닙니다.',
    },
  },
];
