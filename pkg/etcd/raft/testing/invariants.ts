import type { Raft } from '../raft.ts';
import type { Entry, MemberId } from '../types.ts';

/**
 * Checks Raft's safety properties after every step of a cluster. Each method throws an Error that names the violated
 * one.
 */
export class Invariants {
  readonly #leaders = new Map<number, MemberId>();
  readonly #committed: {
    readonly entry: { readonly term: number; readonly text: string } | undefined;
    readonly byTerm: number;
  }[] = [];
  readonly #known = new Map<string, string>();
  readonly #seen = new Map<MemberId, { term: number; commit: number; applied: number }>();
  /** The highest commit index of all members. */
  highestCommit = 0;
  elections = 0;

  /** The applied entries, by index. */
  get history(): readonly string[] {
    return this.#committed.map((one) => one.entry?.text ?? '');
  }

  /** Call for every member after every step. */
  checkMember(id: MemberId, raft: Raft): void {
    const { role, term, commit, applied } = raft.status();
    const before = this.#seen.get(id);
    if (before === undefined) this.#seen.set(id, { term, commit, applied });
    else {
      if (term < before.term) throw new Error(`the term of ${id} decreased from ${before.term} to ${term}`);
      if (commit < before.commit)
        throw new Error(`the commit index of ${id} decreased from ${before.commit} to ${commit}`);
      if (applied < before.applied)
        throw new Error(`the applied index of ${id} decreased from ${before.applied} to ${applied}`);
      before.term = term;
      before.commit = commit;
      before.applied = applied;
    }
    if (role === 'leader' && this.#leaders.get(term) !== id) this.#checkElection(id, raft, term);
    for (; this.highestCommit < commit; this.highestCommit++)
      this.#committed[this.highestCommit] = { entry: undefined, byTerm: term };
  }

  /**
   * Resets the expectations for a member after a crash, which may undo everything that was not synced: the commit
   * index, the applied index, and a term in which it has not voted.
   */
  crashed(id: MemberId): void {
    this.#seen.delete(id);
  }

  /**
   * Checks election safety, and leader completeness: the leader has all entries that were committed in earlier terms.
   */
  #checkElection(id: MemberId, raft: Raft, term: number): void {
    if (this.#leaders.has(term)) throw new Error(`term ${term} has two leaders`);
    this.#leaders.set(term, id);
    this.elections++;
    const { firstIndex, lastIndex } = raft.status();
    this.#committed.forEach(({ entry, byTerm }, i) => {
      const index = i + 1;
      if (byTerm >= term || index < firstIndex) return;
      if (index > lastIndex || (entry !== undefined && raft.termOf(index) !== entry.term))
        throw new Error(`the leader of term ${term} lacks entry ${index}, which was committed before`);
    });
  }

  /** Checks state machine safety: no member applies a different entry at this index. */
  checkApplied(id: MemberId, entry: Entry): void {
    const text = textOf(entry);
    const slot = this.#committed[entry.index - 1];
    if (slot === undefined) throw new Error(`member ${id} applied ${entry.index}, which is not committed`);
    if (slot.entry === undefined) this.#committed[entry.index - 1] = { ...slot, entry: { term: entry.term, text } };
    else if (slot.entry.term !== entry.term || slot.entry.text !== text)
      throw new Error(`index ${entry.index} was committed twice with different entries`);
  }

  /**
   * Checks log matching: entries with equal index and term are equal, and so are their predecessors. Call it for every
   * entry that is written to a disk.
   */
  checkWritten(entry: Entry, termBefore: number | undefined): void {
    const name = `${entry.index}/${entry.term}`;
    const seen = `${termBefore}:${textOf(entry)}`;
    const known = this.#known.get(name);
    if (known === undefined) this.#known.set(name, seen);
    else if (known !== seen) throw new Error(`logs differ at ${name}: ${known} and ${seen}`);
  }
}

function textOf(entry: Entry): string {
  return `${entry.type} ${entry.data.toString('latin1')}`;
}
