import type Docker from 'dockerode';
import { WireReader } from '../../api/codec/wire-reader.ts';
import { errorMessage } from '../../base/errors.ts';
import { followEngine, type EngineProgress } from '../../cluster/drivers/docker/engine.ts';

const outputLinesMax = 50;
/** The numbers of StatusResponse.logs and VertexLog.msg in BuildKit's control.proto. */
const logsField = 3;
const messageField = 4;

function fieldValues(message: Buffer, field: number): readonly Buffer[] {
  const values: Buffer[] = [];
  const reader = new WireReader(message);
  while (!reader.done) {
    const { number, wireType } = reader.tag();
    if (number === field) values.push(reader.bytes());
    else reader.skip(wireType);
  }
  return values;
}

/** Podman sends text. Docker passes on the protobuf messages of BuildKit. */
function stepOutput({ stream, id, aux }: EngineProgress): readonly Buffer[] {
  if (stream !== undefined) return [Buffer.from(stream)];
  if (id !== 'moby.buildkit.trace' || typeof aux !== 'string') return [];
  return fieldValues(Buffer.from(aux, 'base64'), logsField).flatMap((log) => fieldValues(log, messageField));
}

/** Waits for an engine's build. Its error ends with the output of the steps. */
export async function followBuild(docker: Docker, response: NodeJS.ReadableStream): Promise<void> {
  const rows: EngineProgress[] = [];
  try {
    await followEngine(docker, response, (row) => rows.push(row));
  } catch (cause) {
    const lines = Buffer.concat(rows.flatMap(stepOutput)).toString().split('\n');
    throw new Error([errorMessage(cause), ...lines.slice(-outputLinesMax)].join('\n').trimEnd(), { cause });
  }
}
