// Runs in the VM: an API server in this process, kube-proxy in IPVS mode, and pods and a client in network namespaces.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { Iptables, runSystemCommand } from '../../../pkg/base/iptables/iptables.ts';
import { missingParts } from '../../../pkg/proxy/ipvs/kernel-support.ts';
import { IpvsWriter } from '../../../pkg/proxy/ipvs/ipvs-writer.ts';
import type { RenderOptions } from '../../../pkg/proxy/render-options.ts';
import type { ServicePortModel } from '../../../pkg/proxy/service-model.ts';
import {
  answers,
  probe,
  expect,
  failureCount,
  run,
  say,
  serviceBody,
  servicesUrl,
  sliceBody,
  slicesUrl,
  startApi,
  startProxy,
  stopProxy,
} from './virtual-machine.ts';
import { tryModes } from './modes.ts';

/** This node's pods are behind the bridge cni0. The client is on the VM's other network. */
function buildNetwork(): void {
  run(`ip link set lo up; ip link add cni0 type bridge; ip addr add 172.16.0.1/24 dev cni0; ip -6 addr add fd00::1/64 dev cni0 nodad; ip link set cni0 up
    modprobe br_netfilter; echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables; echo 1 > /proc/sys/net/bridge/bridge-nf-call-ip6tables
    echo 1 > /proc/sys/net/ipv4/ip_forward; echo 1 > /proc/sys/net/ipv6/conf/all/forwarding`);
  for (const [name, last] of Object.entries({ a: 2, b: 3 }))
    run(`ip netns add ${name}; ip link add v-${name} type veth peer name eth0 netns ${name}; ip link set v-${name} master cni0 up
      ip link set v-${name} type bridge_slave hairpin on
      ip -n ${name} link set lo up; ip -n ${name} addr add 172.16.0.${last}/24 dev eth0; ip -n ${name} -6 addr add fd00::${last}/64 dev eth0 nodad
      ip -n ${name} link set eth0 up; ip -n ${name} route add default via 172.16.0.1; ip -n ${name} -6 route add default via fd00::1`);
  run(`ip netns add client; ip link add lan0 type veth peer name eth0 netns client; ip addr add 192.168.7.1/24 dev lan0; ip link set lan0 up
    ip -6 addr add fd07::1/64 dev lan0 nodad
    ip -n client link set lo up; ip -n client addr add 192.168.7.9/24 dev eth0; ip -n client link set eth0 up; ip -n client route add default via 192.168.7.1
    ip -n client -6 addr add fd07::9/64 dev eth0 nodad; ip -n client -6 route add default via fd07::1`);
  for (const name of ['a', 'b', 'client'])
    spawn('ip', ['netns', 'exec', name, process.execPath, '/test/agent.cjs', name], { stdio: 'inherit' });
  spawn(process.execPath, ['/test/agent.cjs', 'node'], { stdio: 'inherit' });
}

async function main(): Promise<void> {
  buildNetwork();
  const parts = /parts=(\S+)/.exec(readFileSync('/proc/cmdline', 'utf8'))?.[1] ?? '';
  if (parts.includes('writer')) await tryWriter();
  if (parts.includes('proxy')) await tryProxy();
  if (parts.includes('modes')) await tryModes();
  if (failureCount() > 0) throw new Error(`${failureCount()} failed`);
  say('RESULT ok');
}

async function tryProxy(): Promise<void> {
  const client = await startApi();
  const write = (method: 'POST' | 'PUT' | 'DELETE', path: string, body?: JsonObject): Promise<unknown> =>
    client.raw(method, path, body);
  const service = (name: string, spec: JsonObject): Promise<unknown> =>
    write('POST', servicesUrl, serviceBody(name, spec));
  const sliceUrl = slicesUrl;
  const slice = sliceBody;
  const ports = [
    { name: 'web', port: 80, protocol: 'TCP', nodePort: 30_080 },
    { name: 'held', port: 81, protocol: 'TCP', nodePort: 30_081 },
    { name: 'dns', port: 53, protocol: 'UDP', nodePort: 30_053 },
  ];
  await service('web', { type: 'NodePort', clusterIP: '10.96.0.80', ports, externalIPs: ['198.51.100.7'] });
  await write('POST', sliceUrl, slice('web', ['172.16.0.2', '172.16.0.3']));

  const proxy = startProxy(
    '--proxy-mode=ipvs',
    '--cluster-cidr=172.16.0.0/16,fd00::/48',
    '--ipvs-scheduler=wrr',
    '--ipvs-strict-arp',
    '--ipvs-sync-period=2s',
    '--ipvs-udp-timeout=70s',
  );

  const both = ['a 192.168.7.9', 'b 192.168.7.9'];
  const masqueraded = ['a 172.16.0.1', 'b 172.16.0.1'];
  await expect('the node reaches both backends', masqueraded, () => answers('node', 'http', '10.96.0.80', 80));
  await expect('a pod reaches both, itself masqueraded', ['a 172.16.0.1', 'b 172.16.0.2'], () =>
    answers('a', 'http', '10.96.0.80', 80),
  );
  await expect('a client outside reaches a node port', masqueraded, () =>
    answers('client', 'http', '192.168.7.1', 30_080),
  );
  await expect('a client outside reaches an external IP', masqueraded, () =>
    answers('client', 'http', '198.51.100.7', 80),
  );
  await expect('UDP', ['a 172.16.0.1', 'b 172.16.0.1'], () => answers('client', 'udp', '192.168.7.1', 30_053));
  await expect('another port of the address is refused', 'ECONNREFUSED', () => probe('a', 'http', '10.96.0.80', 8080));
  await expect('settings', '1 2 70', () =>
    [
      readFileSync('/proc/sys/net/ipv4/vs/conntrack', 'utf8').trim(),
      readFileSync('/proc/sys/net/ipv4/conf/all/arp_announce', 'utf8').trim(),
      /(\d+)$/.exec(run('ipvsadm -l --timeout').trim())?.[1],
    ].join(' '),
  );

  // An endpoint terminates while it has an open connection. That connection continues, and new ones go elsewhere.
  const holder = await probe('client', 'held', '192.168.7.1', 30_081);
  const other = holder === 'a' ? 'b' : 'a';
  const ips = { a: '172.16.0.2', b: '172.16.0.3' } as const;
  await write('PUT', `${sliceUrl}/web-four`, slice('web', [ips[other]]));
  await expect('a terminated backend gets no new connections', [`${other} 172.16.0.1`], () =>
    answers('client', 'http', '192.168.7.1', 30_080),
  );
  await expect('its open connection continues', holder, () => probe('client', 'held', '192.168.7.1', 30_081));
  await expect(
    'its weight is 0',
    true,
    () => run('ipvsadm -Ln').includes(`${ips[holder as 'a']}:8081`) && /8081 +Masq +0 +1/.test(run('ipvsadm -Ln')),
  );
  await write('PUT', `${sliceUrl}/web-four`, slice('web', []));
  await expect('without backends, connections are refused', 'ECONNREFUSED', () =>
    probe('client', 'http', '192.168.7.1', 30_080),
  );

  await write('PUT', `${sliceUrl}/web-four`, slice('web', [ips.a, ips.b]));
  const url = '/api/v1/namespaces/default/services/web';
  const present = (await client.raw('GET', url)) as JsonObject;
  const spec = present['spec'] as JsonObject;
  await write('PUT', url, { ...present, spec: { ...spec, externalTrafficPolicy: 'Local' } });
  await expect('externalTrafficPolicy Local keeps the address of the client', both, () =>
    answers('client', 'http', '192.168.7.1', 30_080),
  );
  await write('PUT', `${sliceUrl}/web-four`, slice('web', [ips.a, ips.b], true));
  await expect('with backends on other nodes only, external clients get no response', 'TIMEOUT', () =>
    probe('client', 'http', '192.168.7.1', 30_080),
  );
  await expect(
    'but pods do',
    true,
    async () =>
      (await probe('a', 'http', '192.168.7.1', 30_080)).startsWith('a') ||
      (await probe('a', 'http', '192.168.7.1', 30_080)).startsWith('b'),
  );

  await service('sticky', {
    clusterIP: '10.96.0.81',
    ports: ports.slice(0, 1).map(({ nodePort: _, ...port }) => port),
    sessionAffinity: 'ClientIP',
  });
  await write('POST', sliceUrl, slice('sticky', [ips.a, ips.b]));
  await expect('ClientIP affinity: one backend for a client', 1, async () => {
    const names = await answers('node', 'http', '10.96.0.81', 80);
    return names.every((name) => /^[ab] /.test(name)) ? names.length : names;
  });

  run('ipvsadm -C; ip link delete kube-ipvs0');
  await expect('rules that another process removed are restored', masqueraded, () =>
    answers('node', 'http', '10.96.0.80', 80),
  );
  await write('DELETE', url);
  await expect('a deleted Service is gone', false, () =>
    /10\.96\.0\.80|30080/.test(run('ipvsadm -Ln; ip addr; ipset list')),
  );

  await stopProxy(proxy);
}

/** Tests the IPv6 rules without an API server, because this test's API server has no IPv6 range. */
async function tryWriter(): Promise<void> {
  const writer = new IpvsWriter(
    { scheduler: 'rr', excludeCidrs: [] },
    new Iptables('nft', runSystemCommand, 'IPv6'),
    runSystemCommand,
    'IPv6',
  );
  const backends = [2, 3].map((last) => ({ ip: `fd00::${last}`, port: 8080, local: true }));
  const port: ServicePortModel = {
    ...{
      id: 'default/six',
      service: 'default/six',
      protocol: 'TCP',
      clusterIp: 'fd01::80',
      port: 80,
      nodePort: 30_086,
    },
    ...{ externalIps: [], loadBalancerIps: ['2001:db8::7'], sourceRanges: ['fd00::2/128'], affinitySeconds: 0 },
    ...{
      externalLocal: false,
      internalLocal: false,
      healthPort: 0,
      readyHere: [],
      serving: [],
      cluster: backends,
      local: backends,
    },
  };
  const options: RenderOptions = {
    podTraffic: { kind: 'range', range: 'fd00::/48' },
    masqueradeAll: false,
    masqueradeBit: 14,
    nodePortIps: { allBut: '::1/128' },
    nodeIps: ['::1', 'fd00::1', 'fd07::1'],
  };
  say(`  -- IPv6, written without an API server ${Math.round(process.uptime())} s`);
  const missing = await missingParts('rr', runSystemCommand);
  if (missing.length > 0) throw new Error(`missing: ${missing.join()}`);
  await writer.write([port], options, true);
  const masqueraded = ['a fd00::1', 'b fd00::1'];
  await expect('the node reaches both backends', masqueraded, () => answers('node', 'http', 'fd01::80', 80));
  await expect('a pod, itself masqueraded', ['a fd00::3', 'b fd00::1'], () => answers('b', 'http', 'fd01::80', 80));
  await expect('a client outside reaches a node port', masqueraded, () => answers('client', 'http', 'fd07::1', 30_086));
  await expect('a source that may use the load balancer', masqueraded, () => answers('a', 'http', '2001:db8::7', 80));
  await expect('one that may not', 'TIMEOUT', () => probe('b', 'http', '2001:db8::7', 80));
  await writer.write([{ ...port, externalLocal: true }], options, false);
  await expect('externalTrafficPolicy Local keeps the address of the client', ['a fd07::9', 'b fd07::9'], () =>
    answers('client', 'http', 'fd07::1', 30_086),
  );
  await writer.write([{ ...port, externalLocal: true, local: [] }], options, false);
  await expect('without local backends it gets no response', 'TIMEOUT', () =>
    probe('client', 'http', 'fd07::1', 30_086),
  );
  await expect('nothing was lost', true, () => writer.isIntact());
  await writer.remove();
  await expect('nothing is left', ['', '', false], () => [
    run('ipvsadm -Sn').trim(),
    run('ipset list -n').trim(),
    run('ip6tables-nft-save').includes('KUBE'),
  ]);
}

main()
  .catch((err: unknown) => {
    say(String(err));
    say(
      run(
        'ipvsadm -Ln; ipset list; ip addr; iptables-save; conntrack -L 2>&1 | tail -20; cat /proc/net/ip_vs_conn; true',
      ),
    );
    say('RESULT failed');
  })
  .finally(() => process.exit());
