import path from 'node:path';
import { expect, test } from '@jest/globals';
import { ClusterZone, type ClusterZoneOptions } from './cluster/cluster-zone.ts';
import { readBlocks } from './corefile/blocks.ts';
import { serverConfigs } from './corefile/server-config.ts';
import type { DnsRecord, Query, Reply, Resolve } from './message.ts';
import { TextCluster } from './testing/text-cluster.ts';
import { replay } from './testing/transcript.ts';

function query(text: string): Query {
  const [name = '', type = 'A'] = text.split(' ');
  return {
    question: { name, type, class: 'IN' },
    name: name.toLowerCase(),
    transport: 'udp',
    client: '',
    recursionDesired: true,
    checkingDisabled: false,
    dnssecOk: false,
  };
}

function show(record: DnsRecord): string {
  const data = typeof record.data === 'string' ? record.data : Object.values(record.data as object).join(' ');
  return `${record.name} ${record.ttl} ${record.type} ${data}`;
}

function outcome(reply: Reply | undefined): string {
  if (reply === undefined) return 'the next plugin answers';
  const section = (title: string, records: readonly DnsRecord[]): readonly string[] =>
    records.map((record) => `${title}${show(record)}`);
  return [
    reply.rcode,
    ...section('', reply.answers),
    ...section('authority ', reply.authorities),
    ...section('additional ', reply.additionals),
  ].join('\n');
}

class TranscriptRunner {
  readonly #cluster = new TextCluster();
  #options: ClusterZoneOptions = this.#read('pods insecure');

  #read(options: string): ClusterZoneOptions {
    const [config] = serverConfigs(
      readBlocks(
        {
          file: 'Corefile',
          text: `.:53 {\nkubernetes cluster.local in-addr.arpa ip6.arpa {\nttl 30\n${options.replaceAll('; ', '\n')}\n}\n}`,
        },
        { environment: {}, importFiles: () => [] },
      ),
      { defaultPort: 53, readNameservers: () => undefined },
    );
    if (config?.kubernetes === undefined) throw new Error('no kubernetes plugin');
    return config.kubernetes;
  }

  run(input: string): string {
    return input
      .split('\n')
      .map((line) => {
        if (line === 'not yet synced') this.#cluster.synced = false;
        else if (line.startsWith('options ')) this.#options = this.#read(line.slice(8));
        else if (!this.#cluster.add(line)) return this.#request(line);
        return 'ok';
      })
      .join('\n');
  }

  #request(line: string): string {
    const zone = new ClusterZone(this.#options, this.#cluster, ['172.16.0.2']);
    const resolve: Resolve = (other) =>
      zone.answer(other, resolve) ?? {
        rcode: 'NOERROR',
        authoritative: false,
        answers: [{ type: 'A', name: other.question.name, ttl: 9, data: '192.0.2.1' }],
        authorities: [],
        additionals: [],
      };
    return outcome(zone.answer(query(line), resolve) as Reply | undefined);
  }
}

test.each(['specification.txt', 'options.txt'])('names of a cluster: %s', (name) => {
  const runner = new TranscriptRunner();
  const { expected, actual } = replay(path.join(__dirname, 'testdata', name), (input) => runner.run(input));
  expect(actual).toBe(expected);
});
