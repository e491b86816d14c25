import type { HttpAnswer } from '../client-listeners.ts';
import { Violation, World } from '../world.ts';
import { firstDifference } from '../observer.ts';
import { SingleMember } from './single-member.ts';
import { RandomRequests, type RandomRequest } from './random-request.ts';

/** The number of requests before the member restarts. */
const requestsPerSeed = 60;
/** After this time the client gives up, because locks and elections may wait for another one. */
const patienceMs = 300;
/** The gRPC code for an unexpected error. */
const internal = 13;

export interface RequestsResult {
  readonly answered: number;
  /** Requests that the member has carried out. */
  readonly done: number;
  /** The violated rule and the request, or undefined on success. */
  readonly failure: string | undefined;
}

/** Creates a root user and a restricted user, and enables auth. */
const users: readonly (readonly [path: string, body: string])[] = [
  ['/v3/auth/role/add', '{"name":"root"}'],
  ['/v3/auth/role/add', '{"name":"r"}'],
  ['/v3/auth/role/grant', '{"name":"r","perm":{"permType":"READWRITE","key":"YQ==","range_end":"Yw=="}}'],
  ['/v3/auth/user/add', '{"name":"root","password":"secret"}'],
  ['/v3/auth/user/add', '{"name":"bob","options":{"no_password":true}}'],
  ['/v3/auth/user/grant', '{"user":"root","role":"root"}'],
  ['/v3/auth/user/grant', '{"user":"bob","role":"r"}'],
  ['/v3/auth/enable', '{}'],
  ['/v3/auth/authenticate', '{"name":"root","password":"secret"}'],
];

/**
 * Sends the requests of one seed to one member. Each entry is applied from memory and from the log, and the two states
 * must be the same; so must be the state after a restart. Must be called outside of any microtask.
 */
export function runRequests(seed: number): RequestsResult {
  const world = new World(seed);
  const detach = world.attach();
  const codes: number[] = [];
  let last = 'the start';
  const result = (failure?: string): RequestsResult => ({
    answered: codes.length,
    done: codes.filter((code) => code === 0 || code === 200).length,
    failure,
  });
  try {
    const member = new SingleMember(world);
    const requests = new RandomRequests(world.random);
    member.start();
    const token = world.chance(0.5) ? enableAuth(world, member) : undefined;
    for (let i = 0; i < requestsPerSeed; i++) {
      const request = requests.next();
      last = textOf(request);
      codes.push(send(world, member, request, token).code);
    }
    const before = member.state;
    last = 'a restart';
    member.start();
    if (member.state !== before) return result(`the state on disk differs:\n${firstDifference(before, member.state)}`);
  } catch (cause) {
    return result(`${cause instanceof Violation ? `${cause.rule}: ${cause.message}` : String(cause)}\nafter ${last}`);
  } finally {
    detach();
  }
  return result();
}

function enableAuth(world: World, member: SingleMember): string {
  const answers = users.map(([path, body]) => send(world, member, { by: 'http', path, bytes: Buffer.from(body) }));
  return (JSON.parse((answers.at(-1) as HttpAnswer).body) as { readonly token: string }).token;
}

type Answer = { readonly code: number } & ({ readonly body: string } | { readonly details: string });

function send(world: World, member: SingleMember, request: RandomRequest, known?: string): Answer {
  const { life } = member.process;
  const clients = member.process.clients();
  const commonName = world.pick([undefined, 'root', 'root', 'bob']);
  const token = world.chance(0.7) ? known : undefined;
  const patience = new AbortController();
  world.after(patienceMs, life, 'client gives up', () => patience.abort());
  let answer: Answer | undefined;
  world.enter(life, 'request', () => {
    const answered: Promise<Answer> =
      request.by === 'http'
        ? clients.http(request.path, request.bytes, { token }, patience.signal)
        : clients.grpc(request.method, request.bytes, { commonName }, patience.signal);
    answered.then(
      (one) => {
        answer = one;
      },
      (cause: unknown) => world.fail('no-crash', String(cause), cause),
    );
  });
  member.until(() => answer !== undefined, 'an answer');
  const { code, ...rest } = answer as unknown as Answer;
  const reason = 'body' in rest ? rest.body : rest.details;
  if ((code === internal && !reason.includes('unmarshalling')) || reason.startsWith(`{"code":${internal},`))
    throw new Violation('no-crash', `an internal error: ${reason}`);
  return answer as unknown as Answer;
}

function textOf(request: RandomRequest): string {
  return request.by === 'http'
    ? `POST ${request.path} ${request.bytes.toString()}`
    : `${request.method} ${request.bytes.toString('hex')}`;
}
