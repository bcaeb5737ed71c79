/** Groups with their members, what each reads, how far behind it is, and the way to other records. */

import { html, nothing } from 'lit';
import type { Group, GroupMember, TopicPartition } from '../../../public/types.js';
import type { Changing } from '../../changing.js';
import { clock, number } from '../../format.js';
import { isKnown } from '../../known.js';
import { text } from '../../locale.js';
import { plainText } from '../../visible.js';
import { partitionName } from '../../partitions.js';
import { confirm } from '../dialog.js';
import type { Refuge } from '../focus.js';
import { awaited, failureWords, shownText } from '../fragments.js';
import { glossary } from '../glossary.js';
import { more } from '../more.js';
import { rolling } from '../rolling.js';
import { Screen } from '../screen.js';
import { MEMBERS_MAX, NAME_MAX, type Grouping } from './grouping.js';
import { offsetTable } from './offset-table.js';

/** Explained below the groups. */
const TERMS = ['group', 'last', 'lag', 'goes-on', 'stable'] as const;

export const GROUP_REFUGE: Refuge = {
  // The button for more groups stands behind the last of them.
  near: control => (control.closest('.group') ?? control.parentElement?.previousElementSibling)?.querySelector('h3'),
  otherwise: '#screen-title',
  preventScroll: true,
};

export class GroupCard extends Screen {
  static override properties = { ...Screen.properties, grouping: { attribute: false } };
  declare grouping: Grouping;

  protected override readonly refuge = GROUP_REFUGE;

  protected override sources(): Changing[] {
    return [...super.sources(), this.grouping];
  }

  override connectedCallback(): void {
    super.connectedCallback();
    this.grouping.show();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.grouping.hide();
  }

  override render() {
    const { groups, failure, members } = this.grouping;
    return html`
      <section class="groups" aria-labelledby="screen-title">
        <p class="buttons">${this.#buttons()}</p>
        ${members > 0 && groups.length > 0 ? html`<p class="quiet-words">${text('groups.shown')}</p>` : nothing}
        ${failure ? html`<p class="failure" role="alert"><span aria-hidden="true">!</span> ${failureWords(failure)}</p>` : nothing}
        ${this.grouping.unanswered > 0 ? awaited() : nothing} ${this.#unseen()}
        ${groups.length === 0 ? this.#empty() : this.#groups()}
        ${glossary(TERMS.map(term => [text(`term.${term}`), text(`term.${term}.words`)]))}
      </section>
    `;
  }

  #unseen() {
    const { unseen, seenAt } = this.grouping;
    if (!unseen) return nothing;
    return html`<p class="failure" role="alert">
      <span aria-hidden="true">!</span> ${text('groups.unseen')}
      ${seenAt ? text('groups.seen-at', { time: clock(seenAt) }) : nothing}
      ${unseen === 'late' ? nothing : failureWords(unseen)}
    </p>`;
  }

  /** That there is no group is only said once brokers have said so. */
  #empty() {
    const { members, seenAt, unseen } = this.grouping;
    if (!seenAt && unseen) return nothing;
    return html`<p class="card empty">${text(!seenAt ? 'home.loading' : members > 0 ? 'groups.joining' : 'groups.empty')}</p>`;
  }

  #buttons() {
    const topic = this.session.selected;
    const { grouping } = this;
    return html`${
      topic !== undefined && this.session.canWrite
        ? html`<button class="primary naming" ?disabled=${grouping.members >= MEMBERS_MAX} @click=${() => void grouping.join(topic)}>
            ${text('groups.join', { topic })}
          </button>`
        : nothing
    }
      ${
        grouping.members > 0
          ? html`<button @click=${() => void grouping.part()}>${text('groups.part')}</button>`
          : nothing
      }
      <button @click=${() => void grouping.look()}>${text('groups.look')}</button>`;
  }

  /** By their ids: a form holds a plan, which must not pass to the group that moves up into its place. */
  #groups() {
    const { groups, shown } = this.grouping;
    return [
      rolling(
        shown,
        ({ id }) => id,
        group => this.#group(group),
      ),
      more('groups', shown, groups, () => this.grouping.showMoreGroups()),
    ];
  }

  #group(group: Group) {
    const { id, state, protocol, coordinator, epoch, members } = group;
    const all = this.grouping.partitionsOf(group);
    const isMoving = members.some(member => !isSame(member.assigned, member.target));
    return html`<article class="card group">
      <h3><code>${shownText(id, NAME_MAX)}</code> <span class="badge">${state}</span></h3>
      <p class="quiet-words">
        ${text(all.every(isKnown) ? 'groups.lag.all' : 'groups.lag.least', { count: this.#lag(group, all) })} · ${text('groups.about', { protocol, broker: coordinator })}
        ${epoch === null ? nothing : html`· ${text('groups.epoch', { epoch })}`}
      </p>
      ${members.length > 0 ? this.#members(group, isMoving) : nothing} ${offsetTable(group, this.grouping)}
      ${
        this.session.canWrite
          ? html`<ottla-reset-form .session=${this.session} .grouping=${this.grouping} .group=${group}></ottla-reset-form>
            ${members.length === 0 ? this.#deleteButton(group) : nothing}`
          : nothing
      }
    </article>`;
  }

  #deleteButton(group: Group) {
    const { id } = group;
    const remove = async () => {
      const isSure = await confirm(this, {
        title: text('groups.delete.title', { group: id }),
        words: text('groups.delete.words'),
        yes: text('groups.delete'),
      });
      if (isSure && (await this.grouping.delete(group)))
        this.session.notices.say('notice.group-deleted', { group: id });
    };
    return html`<p class="buttons"><button class="small danger" @click=${remove}>${text('groups.delete')}</button></p>`;
  }

  #members(group: Group, isMoving: boolean) {
    return html`<div class="scroll" tabindex="0" role="region" aria-label=${text('groups.members', { group: group.id })}>
      <table class="group-members">
        <thead>
          <tr>
            <th scope="col">${text('groups.member')}</th>
            <th scope="col">${text('groups.assigned')}</th>
            ${isMoving ? html`<th scope="col">${text('groups.moving')}</th>` : nothing}
            ${group.members.length > 1 ? html`<th scope="col" class="figure">${text('groups.lag')}</th>` : nothing}
          </tr>
        </thead>
        <tbody>
          ${group.members.map(member => this.#member(group, member, isMoving))}
        </tbody>
      </table>
    </div>`;
  }

  #member(group: Group, { id, clientId, epoch, assigned, target }: GroupMember, isMoving: boolean) {
    return html`<tr>
      <th scope="row" title=${plainText(id, NAME_MAX)}>
        ${shownText(clientId, NAME_MAX)} ${epoch === null ? nothing : html`<span class="quiet-words">${text('groups.epoch', { epoch })}</span>`}
      </th>
      <td>${partitions(assigned)}</td>
      ${isMoving ? html`<td>${isSame(assigned, target) ? nothing : partitions(target)}</td>` : nothing}
      ${group.members.length > 1 ? html`<td class="figure">${number(this.#lag(group, assigned))}</td>` : nothing}
    </tr>`;
  }

  #lag(group: Group, of: readonly TopicPartition[]): bigint {
    return of.reduce((sum, partition) => sum + this.grouping.lagOf(group, partition), 0n);
  }
}

function partitions(all: TopicPartition[]) {
  if (all.length === 0) return html`<span class="none">${text('groups.nothing')}</span>`;
  return html`<code>${all.map(partitionName).join(' ')}</code>`;
}

function isSame(some: TopicPartition[], others: TopicPartition[]): boolean {
  const names = (all: TopicPartition[]) => all.map(partitionName).sort().join(' ');
  return names(some) === names(others);
}
