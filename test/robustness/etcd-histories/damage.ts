/** Damage to the files of a stopped member. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { MemberProcess } from './member-process.ts';

/** `place` is a position in the written part of a file, from 0 to 1. */
export type Damage = (member: MemberProcess, place: number) => void;

export const damages: readonly Damage[] = [flippedBit, zeroedBlock, garbageBlock, garbageEnd, missingLog, badSnapshots];

const blockBytes = 4096;
const garbage = 0x5a;

function filesIn(member: MemberProcess, subdirectory: string, extension: string): string[] {
  const directory = path.join(member.dataDirectory, 'member', subdirectory);
  const names = readdirSync(directory).filter((name) => name.endsWith(extension));
  return names.map((name) => path.join(directory, name));
}

const segments = (member: MemberProcess): string[] => filesIn(member, 'wal', '.wal');
export const snapshots = (member: MemberProcess): string[] => filesIn(member, 'snap', '.db');

function edit(files: readonly string[], place: number, change: (rest: Buffer) => void): void {
  for (const file of files) {
    const bytes = readFileSync(file);
    const zeros = bytes.indexOf(Buffer.alloc(4 * blockBytes));
    const end = zeros < 0 ? bytes.length : zeros;
    change(bytes.subarray(Math.floor(place * end), end));
    writeFileSync(file, bytes);
  }
}

function flipFirstBit(bytes: Buffer): void {
  bytes.writeUInt8(bytes.readUInt8() ^ 1);
}

function flippedBit(member: MemberProcess, place: number): void {
  edit(segments(member), place, flipFirstBit);
}

function zeroedBlock(member: MemberProcess, place: number): void {
  // Zeros up to the end would leave no trace.
  edit(segments(member), place, (rest) => rest.fill(0, 0, Math.min(blockBytes, rest.length - 1)));
}

function garbageBlock(member: MemberProcess, place: number): void {
  edit(segments(member), place, (rest) => rest.subarray(0, blockBytes).fill(garbage));
}

function garbageEnd(member: MemberProcess, place: number): void {
  edit(segments(member), place, (rest) => rest.fill(garbage));
}

function missingLog(member: MemberProcess): void {
  for (const file of segments(member)) rmSync(file);
}

export function badSnapshots(member: MemberProcess, place: number): void {
  edit(snapshots(member), place, flipFirstBit);
}
