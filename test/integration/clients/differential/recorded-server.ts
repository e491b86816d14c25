import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { orderFields } from '../../../../pkg/api/codec/canonical.ts';
import { decodeObject, isEnvelope } from '../../../../pkg/api/codec/codec.ts';
import { typeNameOf } from '../../../../pkg/api/codec/find-type.ts';
import { splitApiVersion } from '../../../../pkg/api/meta/accessors.ts';
import { readYaml } from '../../../../pkg/api/yaml/read-yaml.ts';
import { isJsonObject, type JsonObject } from '../../../../pkg/base/json.ts';
import { jsonText } from '../../../../pkg/base/json-text.ts';
import { parseKubeconfig, type TextSource } from '../../../../pkg/client/kubeconfig.ts';
import { startControlPlane } from '../../../../pkg/libraries/embedded/control-plane.ts';
import { stateOfObjects } from '../../../../pkg/libraries/saved-state/state-of-objects.ts';

export interface RecordedServer {
  readonly url: string;
  /** Returns the requests since the last call, and restores the objects if they have changed. */
  finishCommand(): Promise<readonly string[]>;
  stop(): Promise<void>;
}

/** Returns a body as JSON with sorted keys. Whole objects are normalized, so that protobuf and JSON compare equal. */
function bodyText(method: string, body: Buffer): string {
  try {
    let value = isEnvelope(body) ? decodeObject(body) : readYaml(body);
    if (method === 'DELETE' && isJsonObject(value)) value = { ...value, apiVersion: undefined, kind: undefined };
    else if (method !== 'PATCH' && isJsonObject(value)) {
      const { group, version } = splitApiVersion(String(value['apiVersion']));
      const typeName = typeNameOf(group, version, String(value['kind']));
      if (typeName !== undefined) value = orderFields(typeName, value);
    }
    return jsonText(readYaml(jsonText(value), { sortKeys: true }));
  } catch {
    return body.toString();
  }
}

/** The API server's repair loops report the invalid IPs and ports of random Services at unpredictable times. */
const withoutRepairEvents = 'source!=ipallocator-repair-controller,source!=portallocator-repair-controller';

/**
 * Starts a control plane without controllers behind a proxy that records every write and every request for a log.
 * Other reads are not recorded: upstream caches discovery and fetches OpenAPI, and their result shows in the output.
 */
export async function startRecordedServer(objects: readonly JsonObject[]): Promise<RecordedServer> {
  const { snapshot, leftOut } = stateOfObjects(objects, Date.parse('2015-01-01T00:00:00Z'));
  if (leftOut.length > 0) throw new Error(`objects were left out: ${leftOut.join('; ')}`);
  const plane = await startControlPlane({ controllers: [], scheduler: false, from: snapshot });
  const config = parseKubeconfig(plane.kubeconfig, { file: 'kubeconfig' });
  const pem = (source: TextSource | undefined): string => (source?.kind === 'inline' ? source.text : '');
  const agent = new https.Agent({ keepAlive: true, ca: pem(config.ca), cert: pem(config.cert), key: pem(config.key) });
  let requests: string[] = [];

  async function forward(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { method = '', headers } = request;
    const url = new URL(request.url ?? '', plane.url);
    const body = await buffer(request);
    const query = new URLSearchParams([...url.searchParams].filter(([name]) => name !== 'timeout').sort());
    const isLog = url.pathname.endsWith('/log');
    const type = method === 'PATCH' ? ` ${headers['content-type'] ?? ''}` : '';
    if (method !== 'GET' || isLog)
      requests.push(`${method} ${url.pathname}?${String(query)}${type} ${bodyText(method, body)}`);
    if (isLog) return void response.end('first line\n\nsecond \x1b[1m line\n');
    if (/^\/api\/v1\/(.*\/)?events$/.test(url.pathname))
      url.searchParams.set('fieldSelector', [withoutRepairEvents, ...url.searchParams.getAll('fieldSelector')].join());
    const outgoing = https.request(url, { method, headers: { ...headers, host: url.host }, agent }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.rawHeaders);
      answer.on('error', () => response.destroy()).pipe(response);
    });
    response.on('close', () => response.writableFinished || outgoing.destroy());
    outgoing.on('error', () => response.destroy()).end(body);
  }

  const proxy = http.createServer(
    (request, response) => void forward(request, response).catch(() => response.destroy()),
  );
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const start = plane.snapshot();
  let revision = await plane.currentRevision();
  return {
    url: `http://127.0.0.1:${String((proxy.address() as AddressInfo).port)}`,
    async finishCommand() {
      if ((await plane.currentRevision()) !== revision) await plane.restore(start);
      revision = await plane.currentRevision();
      const recorded = requests;
      requests = [];
      return recorded;
    },
    async stop() {
      proxy.close();
      proxy.closeAllConnections();
      agent.destroy();
      await plane.stop();
    },
  };
}
