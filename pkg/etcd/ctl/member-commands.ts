import type { IMember, IResponseHeader } from 'etcd3';
import { onlyArgument, parseId, type CommandTable, type Invocation } from './command.ts';
import { badArguments, EtcdctlError } from './errors.ts';
import type { Flags, FlagTable } from './flags.ts';
import { goQuote, omitEmpty, type GoStruct } from './go-format.ts';
import { fieldLines, headerFields, headerJson, hexId } from './printer.ts';

interface MembersResponse {
  readonly header: IResponseHeader;
  readonly members: readonly IMember[];
}

const paddedId = (id: string): string => hexId(id).padStart(16);
const memberId = (args: readonly string[]): string =>
  parseId(onlyArgument(args, 'member ID is not provided'), 'member ID');

function memberJson({ ID, name, peerURLs, clientURLs, isLearner }: IMember): GoStruct {
  return omitEmpty({ ID: BigInt(ID), name, peerURLs, clientURLs, isLearner });
}

function membersJson({ header, members }: MembersResponse, added?: IMember): GoStruct {
  return omitEmpty({
    header: headerJson(header),
    member: added && memberJson(added),
    members: members.map(memberJson),
  });
}

function hexMembersJson({ header, members }: MembersResponse): GoStruct {
  return {
    header: { ...headerJson(header), cluster_id: hexId(header.cluster_id), member_id: hexId(header.member_id) },
    members: members.map(({ ID, name, peerURLs, clientURLs }) => ({ ID: hexId(ID), name, peerURLs, clientURLs })),
  };
}

function peerUrls(flags: Flags): string[] {
  if (flags.string('peer-urls') === '') throw badArguments('member peer urls not provided');
  const urls = flags.string('peer-urls').split(',');
  const wrong = urls.find((url) => !/^(https?|unixs?):\/\/[^/]+:\d+$/.test(url));
  if (wrong !== undefined)
    throw new EtcdctlError('error', `peer URL "${wrong}" does not have the form SCHEME://HOST:PORT`);
  return urls;
}

async function list({ connections, printer }: Invocation): Promise<void> {
  const client = await connections.connect();
  const response = await client.cluster.memberList({ linearizable: true }, connections.deadline());
  printer.print({
    json: () => (printer.isHex ? hexMembersJson(response) : membersJson(response)),
    fields: () => [
      ...headerFields(response.header),
      ...response.members.flatMap((member) => [
        ...fieldLines({ ID: member.ID, Name: goQuote(member.name) }),
        ...member.peerURLs.flatMap((url) => fieldLines({ PeerURL: goQuote(url) })),
        ...member.clientURLs.flatMap((url) => fieldLines({ ClientURL: goQuote(url) })),
        ...fieldLines({ IsLearner: member.isLearner }),
        '',
      ]),
    ],
    table: () => ({
      titles: ['ID', 'Status', 'Name', 'Peer Addrs', 'Client Addrs', 'Is Learner'],
      rows: response.members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => [
        hexId(ID),
        name === '' ? 'unstarted' : 'started',
        name,
        peerURLs.join(','),
        clientURLs.join(','),
        String(isLearner),
      ]),
    }),
  });
}

async function add({ args, flags, connections, printer }: Invocation): Promise<void> {
  const name = onlyArgument(args, args.length === 0 ? 'member name not provided' : 'too many arguments');
  const request = { peerURLs: peerUrls(flags), isLearner: flags.bool('learner') };
  const response = await (await connections.connect()).cluster.memberAdd(request, connections.deadline());
  const { header, member, members } = response;
  const cluster = members.flatMap((one) =>
    one.peerURLs.map((url) => `${one.ID === member.ID ? name : one.name}=${url}`),
  );
  const role = member.isLearner ? ' as learner' : '';
  printer.print({
    simple: () => [
      `Member ${paddedId(member.ID)} added${role} to cluster ${paddedId(header.cluster_id)}`,
      '',
      `ETCD_NAME=${goQuote(name)}`,
      `ETCD_INITIAL_CLUSTER=${goQuote(cluster.join(','))}`,
      `ETCD_INITIAL_ADVERTISE_PEER_URLS=${goQuote(flags.string('peer-urls'))}`,
      'ETCD_INITIAL_CLUSTER_STATE="existing"',
    ],
    json: () => membersJson(response, member),
  });
}

const changes = {
  memberRemove: 'removed from',
  memberUpdate: 'updated in',
  memberPromote: 'promoted in',
} as const;

function change(method: keyof typeof changes): (invocation: Invocation) => Promise<void> {
  return async ({ args, flags, connections, printer }) => {
    const ID = memberId(args);
    const request = { ID, ...(method === 'memberUpdate' && { peerURLs: peerUrls(flags) }) };
    const response = await (await connections.connect()).cluster[method](request, connections.deadline());
    printer.print({
      simple: () => [`Member ${paddedId(ID)} ${changes[method]} cluster ${paddedId(response.header.cluster_id)}`],
      json: () => membersJson(response),
    });
  };
}

async function moveLeader({ args, connections, printer }: Invocation): Promise<void> {
  const targetID = parseId(onlyArgument(args, 'move-leader command needs 1 argument'), 'member ID');
  for (const endpoint of connections.endpoints) {
    const { maintenance } = await connections.connect([endpoint]);
    const { header, leader } = await maintenance.status(connections.deadline());
    if (header.member_id !== leader) continue;
    const response = await maintenance.moveLeader({ targetID }, connections.deadline());
    printer.print({
      simple: () => [`Leadership transferred from ${hexId(leader)} to ${hexId(targetID)}`],
      json: () => ({ header: headerJson(response.header) }),
    });
    return;
  }
  throw badArguments(`no leader endpoint given at [${connections.endpoints.join(' ')}]`);
}

const peerFlags: FlagTable = { 'peer-urls': { type: 'string', help: 'Set the peer URLs, separated by commas' } };

export const memberCommands: CommandTable = {
  'member list': { usage: '', help: 'List the members of the cluster', run: list },
  'member add': {
    usage: 'NAME',
    help: 'Add a member',
    flags: { ...peerFlags, learner: { type: 'bool', help: 'Add the member as a non-voting learner' } },
    run: add,
  },
  'member remove': { usage: 'ID', help: 'Remove a member', run: change('memberRemove') },
  'member update': { usage: 'ID', help: "Change a member's peer URLs", flags: peerFlags, run: change('memberUpdate') },
  'member promote': { usage: 'ID', help: 'Promote a learner to a voting member', run: change('memberPromote') },
  'move-leader': { usage: 'ID', help: 'Transfer leadership to another member', run: moveLeader },
};
