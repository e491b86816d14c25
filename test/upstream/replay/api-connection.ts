import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import path from 'node:path';
import { sleep, type Clock } from '../../../pkg/base/clock.ts';
import { errorCode } from '../../../pkg/base/errors.ts';
import { responseTo } from '../../../pkg/base/http/client-response.ts';
import type { JsonValue } from '../../../pkg/base/json.ts';

/** How a user of the scenarios authenticates. */
interface User {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Uses the administrator's credentials. */
  readonly impersonate?: { readonly user: string; readonly uid?: string; readonly groups?: readonly string[] };
}

/** A file that names a running server and its users. File names in it are relative to it. */
interface UsersFile {
  readonly server: string;
  readonly ca?: string;
  readonly users: Readonly<Record<string, User>>;
}

export interface ApiRequest {
  readonly as: string;
  readonly method: string;
  readonly path: string;
  /** Null removes a default header. */
  readonly headers?: Readonly<Record<string, string | null>>;
  readonly body?: string | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface ReplyHead {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly contentType: string;
  readonly warnings: readonly string[];
}

export interface Reply extends ReplyHead {
  readonly text: string;
  /** Undefined if the response is not JSON. */
  readonly body: JsonValue | undefined;
}

/** The API server takes the part before the slash for the manager of fields, and recordings name it. */
const userAgent = 'oracle-replay/1.0';
const answerTimeoutMs = 20_000;
const socketsMax = 64;
/** A server may close an idle connection just when a request is sent on it. */
const resetsMax = 2;
const afterResetMs = 100;

/** Sends the requests of scenarios, each as its user. */
export class ApiConnection {
  readonly #folder: string;
  readonly #server: URL;
  readonly #ca: Buffer | undefined;
  readonly #users: Readonly<Record<string, User>>;
  /** By the file name of the client certificate. */
  readonly #agents = new Map<string, http.Agent>();
  readonly #clock: Clock;

  constructor(usersFile: string, clock: Clock) {
    const { server, ca, users } = JSON.parse(readFileSync(usersFile, 'utf8')) as UsersFile;
    this.#folder = path.dirname(usersFile);
    this.#server = new URL(server);
    this.#ca = ca === undefined ? undefined : this.#read(ca);
    this.#users = users;
    this.#clock = clock;
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  /** Resolves as soon as the headers have arrived. */
  open({
    as,
    method,
    path: target,
    headers,
    body,
    timeoutMs = answerTimeoutMs,
  }: ApiRequest): Promise<http.IncomingMessage> {
    const user = this.#user(as);
    const request = (this.#server.protocol === 'http:' ? http : https).request({
      host: this.#server.hostname,
      port: this.#server.port,
      servername: 'kubernetes',
      method,
      path: target,
      headers: { ...withDefaults(headers ?? {}, method, body), ...credentialHeaders(user) },
      agent: this.#agent(user),
      timeout: timeoutMs,
    });
    request.once('timeout', () => request.destroy(new Error('timeout')));
    return responseTo(request, body);
  }

  async send(request: ApiRequest): Promise<Reply> {
    for (let resets = 0; ; resets++) {
      try {
        const response = await this.open(request);
        const chunks: Buffer[] = [];
        for await (const chunk of response) chunks.push(chunk as Buffer);
        const head = headOf(response);
        const text = Buffer.concat(chunks).toString();
        return { ...head, text, body: head.contentType.includes('json') ? parsed(text) : undefined };
      } catch (error) {
        if (resets === resetsMax || !['ECONNRESET', 'EPIPE'].includes(errorCode(error) ?? '')) throw error;
        await sleep(this.#clock, afterResetMs);
      }
    }
  }

  #read(file: string): Buffer {
    return readFileSync(path.resolve(this.#folder, file));
  }

  #user(as: string): User {
    if (as === 'anonymous') return {};
    if (as.startsWith('token:')) return { token: as.slice('token:'.length) };
    const user = this.#users[as];
    if (user === undefined) throw new Error(`the users file has no user "${as}"`);
    return user.impersonate === undefined ? user : { ...this.#users['admin'], impersonate: user.impersonate };
  }

  #agent({ cert, key }: User): http.Agent {
    const known = this.#agents.get(cert ?? '');
    if (known !== undefined) return known;
    const options = { keepAlive: true, maxSockets: socketsMax };
    const agent =
      this.#server.protocol === 'http:'
        ? new http.Agent(options)
        : new https.Agent({
            ...options,
            ...(this.#ca && { ca: this.#ca }),
            ...(cert !== undefined && key !== undefined && { cert: this.#read(cert), key: this.#read(key) }),
          });
    this.#agents.set(cert ?? '', agent);
    return agent;
  }
}

function withDefaults(
  headers: Readonly<Record<string, string | null>>,
  method: string,
  body: string | undefined,
): Readonly<Record<string, string>> {
  const named = new Set(Object.keys(headers).map((name) => name.toLowerCase()));
  const defaults = Object.entries({
    accept: 'application/json',
    'user-agent': userAgent,
    ...(body !== undefined && { 'content-type': 'application/json' }),
  }).filter(([name]) => !named.has(name));
  const hasLength = body !== undefined || !['GET', 'HEAD'].includes(method);
  return {
    ...Object.fromEntries(defaults),
    ...Object.fromEntries(Object.entries(headers).filter((header): header is [string, string] => header[1] !== null)),
    ...(hasLength && { 'content-length': String(Buffer.byteLength(body ?? '')) }),
  };
}

function credentialHeaders({ token, impersonate }: User): http.OutgoingHttpHeaders {
  return {
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(impersonate && {
      'impersonate-user': impersonate.user,
      ...(impersonate.groups && { 'impersonate-group': [...impersonate.groups] }),
      ...(impersonate.uid !== undefined && { 'impersonate-uid': impersonate.uid }),
    }),
  };
}

export function headOf(response: http.IncomingMessage): ReplyHead {
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    contentType: response.headers['content-type'] ?? '',
    warnings: response.headersDistinct['warning'] ?? [],
  };
}

/** Returns undefined if the text is not JSON. */
export function parsed(text: string): JsonValue | undefined {
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    return undefined;
  }
}
