// The part of day.sh that uses the library, which runs with the umask of the user's process.
const assert = require('node:assert');
const { startCluster } = require('../../../dist/index.cjs');

async function main() {
  const cluster = await startCluster({ temporary: true, quick: true });
  try {
    await cluster.buildImage({ tag: 'web:2', context: '.' });
    const [node] = cluster.nodes;
    const script = `kubectl run web --image=web:2 --overrides='{"spec":{"securityContext":{"runAsUser":${process.env.USER_ID ?? 0}}}}'
      kubectl expose pod web --port=8080
      kubectl wait pod/web --for=condition=Ready --timeout=5m
      kubectl exec web -- sh -c 'until wget -qO- -T 5 http://web:8080; do sleep 1; done'`;
    const { stdout, stderr } = await node.exec(['bash', '-ec', script]);
    assert.match(stdout, /built here/, stderr);
    const modes = await node.exec(['sh', '-c', 'umask; stat -Lc %a /etc /etc/containerd /var/lib /run/programs']);
    assert.equal(modes.stdout, '0022\n755\n755\n755\n755\n');
  } finally {
    await cluster.stop();
  }
}

void main();
