<script setup lang="ts">
/** A member's state, and the buttons for its faults. */
import { computed } from 'vue';
import type { Action, Member } from './model.ts';

const props = defineProps<{ member: Member; leaderTitle: string; canLie: boolean; disabled: boolean }>();
defineEmits<{ act: [action: Action] }>();
const isDown = computed(() => props.member.status === 'crashed' || props.member.status === 'failed');
const tags = computed(() => {
  const { status, isLeader, isLying, agreement } = props.member;
  return [
    status !== 'up' && status,
    isLeader && props.leaderTitle,
    isLying && 'lying',
    agreement !== 'agrees' && agreement,
  ]
    .filter(Boolean)
    .join(', ');
});
</script>

<template>
  <li
    class="play-member"
    :class="{ leader: member.isLeader }"
    :data-status="member.status"
    :data-agreement="member.agreement"
  >
    <p><b>{{ member.id }}</b> <small>{{ tags }}</small></p>
    <div class="play-faults">
      <button
        type="button"
        class="kit-button small"
        :disabled="disabled"
        :aria-label="`${isDown ? 'Restart' : 'Crash'} ${member.id}`"
        @click="$emit('act', { type: isDown ? 'restart' : 'crash', id: member.id })"
        >{{
          isDown ? 'Restart' : 'Crash'
        }}</button
      >
      <button
        v-if="canLie"
        type="button"
        class="kit-button small"
        :disabled="disabled || isDown"
        :aria-label="`Make ${member.id} lie`"
        :aria-pressed="member.isLying"
        @click="$emit('act', { type: 'toggle-lying', id: member.id })"
        >Lie</button
      >
    </div>
    <div :key="member.state" class="play-state">{{ member.state }}</div>
  </li>
</template>
