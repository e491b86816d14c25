import type { InternalRaftRequest, Request } from '../../generated/grpc/etcd.ts';
import type { Entry } from '../raft/types.ts';
import { requestCodec } from '../server/proposals.ts';
import { codec } from '../wire/codec.ts';
import type { UpstreamEntry } from './upstream-log.ts';

/**
 * The requests in the log of upstream's etcd are those of our log, with two exceptions, which have no effect on keys:
 *
 * - 3.4 and 3.5 publish a member's name and the version of the cluster as requests of the v2 API: an
 *   etcdserverpb.Request in place of an InternalRaftRequest.
 * - Requests about versions and downgrades have no counterpart here.
 */
const v2Codec = codec<Request>('etcdserverpb.Request');

/** The first byte of a Request. Its first field is a number, whereas that of an InternalRaftRequest is a message. */
const v2Tag = 0x08;
const attributesPath = /^\/0\/members\/([0-9a-f]+)\/attributes$/;
const ignored: ReadonlySet<string> = new Set(['header', 'ID', 'cluster_version_set', 'downgrade_info_set']);
const nothing = Buffer.alloc(0);

/** Converts an upstream entry to our log format. */
export function entryFrom({ term, index, change, request = nothing }: UpstreamEntry): Entry {
  return change === undefined
    ? { term, index, type: 'normal', data: requestFrom(request) }
    : { term, index, type: 'confChange', data: change };
}

/** Returns true when the entry changes something that a database contains. */
export function changesStore({ request = nothing }: UpstreamEntry): boolean {
  const converted = requestFrom(request);
  return converted.length > 0 && requestCodec.decode(converted).cluster_member_attr_set === undefined;
}

function requestFrom(bytes: Buffer): Buffer {
  if (bytes.length === 0) return nothing;
  if (bytes[0] === v2Tag) return publication(v2Codec.decode(bytes));
  const request = requestCodec.decode(bytes);
  if (request.v2 !== undefined) return publication(request.v2);
  return Object.keys(request).every((name) => ignored.has(name)) ? nothing : bytes;
}

/** Converts the announcement of a member's name and URLs. Other requests of the v2 API become an empty entry. */
function publication({ ID: id, Path: path = '', Val: value = '' }: Request): Buffer {
  const member = attributesPath.exec(path)?.[1];
  if (member === undefined) return nothing;
  const known = JSON.parse(value) as { readonly name?: string; readonly clientURLs?: readonly string[] };
  const request: InternalRaftRequest = {
    header: { ...(id === undefined ? {} : { ID: id }) },
    cluster_member_attr_set: {
      member_ID: BigInt(`0x${member}`).toString(),
      member_attributes: { name: known.name ?? '', client_urls: [...(known.clientURLs ?? [])] },
    },
  };
  return requestCodec.encode(request);
}
