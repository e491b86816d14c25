/**
 * How the host drives the cluster in a container. It runs `coxswain internal agent` there, and writes one request as a
 * line of JSON. Each further line interrupts the request, as Ctrl+C would, unless the request has a body: then the rest
 * of the input is that. The agent responds with lines of events.
 */
import { PassThrough, type Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { OptionError } from '../../../base/option-error.ts';
import { ClusterError, type ClusterErrorCode } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { execCommand } from './container-exec.ts';

export interface AgentRequest {
  readonly method: string;
  readonly params: unknown;
  /** Whether progress is shown on a terminal. */
  readonly isTerminal: boolean;
  readonly hasBody?: boolean;
}

export type AgentEvent =
  | { readonly type: 'progress' | 'print' | 'bad-option'; readonly text: Advice }
  | { readonly type: 'error'; readonly code: ClusterErrorCode; readonly text: string; readonly fix: Advice }
  | { readonly type: 'result'; readonly value?: unknown };

export type NodeState = Pick<ClusterNode, 'name' | 'hostname' | 'ip' | 'ipv6' | 'isUp' | 'isPaused' | 'notice'>;
export type NodeAction = 'powerOn' | 'powerOff' | 'connect' | 'disconnect';

/** Where the output of a request goes. */
export interface AgentCaller {
  readonly progress: { readonly isTerminal: boolean; readonly write: (text: Advice) => void };
  readonly print: (line: Advice) => void;
  /** Calls `listener` for each interruption. Returns a function that removes it. */
  readonly onInterrupt?: ((listener: () => void) => () => void) | undefined;
  readonly body?: Readable | undefined;
}

/** Sends a request to the agent that `command` starts, and returns its result. Throws the error that it reports. */
export async function callAgent(
  container: Container,
  command: readonly string[],
  { method, params }: Omit<AgentRequest, 'isTerminal'>,
  caller?: AgentCaller,
): Promise<unknown> {
  const body = caller?.body;
  const isTerminal = caller?.progress.isTerminal === true;
  const request: AgentRequest = { method, params, isTerminal, hasBody: body !== undefined };
  const input = new PassThrough();
  input.write(`${JSON.stringify(request)}\n`);
  // The agent rejects a body that ends early.
  const cutBody = (): void => {
    body?.unpipe(input);
    input.end();
  };
  body?.on('error', cutBody).pipe(input);
  const release = caller?.onInterrupt?.(() => (body === undefined ? input.write('\n') : cutBody()));
  let last: AgentEvent | undefined;
  const onLine = (line: string): void => {
    // A line is cut short if the container stops.
    if (!line.startsWith('{') || !line.endsWith('}')) return;
    last = JSON.parse(line) as AgentEvent;
    if (last.type === 'progress') caller?.progress.write(last.text);
    else if (last.type === 'print') caller?.print(last.text);
  };
  const { code, stderr } = await execCommand(container, command, { input, onLine }).finally(release);
  if (last?.type === 'result') return last.value;
  if (last?.type === 'bad-option') throw new OptionError(last.text);
  if (last?.type === 'error') throw new ClusterError(last.code, last.text, last.fix);
  throw new ClusterError(
    'command-failed',
    `the command in the cluster's container exited with code ${code}: ${stderr.trim().slice(-2000)}`,
    advice`check that the engine is running and has free memory and disk space; ${coxswain('stop', '--force')} stops the container`,
  );
}
