<script setup lang="ts">
/** The page of the quorum store demo. */
import { computed, shallowRef } from 'vue';
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import MessageList from '../replicas/MessageList.vue';
import { useEagerPlay } from '../replicas/use-eager-play.ts';
import Carts from './Carts.vue';
import { codeFor } from './code.ts';
import { goalsOf, quorumDemo, rules } from './demo.ts';
import Picture from './Picture.vue';
import './quorum.css';
import { CLIENTS, nextItem, TOPICS } from './state.ts';

const run = useRun(shallowRef(quorumDemo));
const play = useEagerPlay(run, rules);
const { state, action } = run;
const clients = computed(() => (state.value.topic === 'siblings' ? CLIENTS : CLIENTS.slice(0, 1)));
const active = computed(() => (action.value !== undefined && 'client' in action.value ? action.value.client : null));
</script>

<template>
  <DemoFrame :demo="quorumDemo" :run="run" :play="play" :code="codeFor(state)">
    <div class="kit-two quorum-parts">
      <div>
        <fieldset class="kit-choices quorum-topics">
          <legend class="visually-hidden">Topic</legend>
          <!-- biome-ignore format: wrapping would change the rendered spaces -->
          <label v-for="(title, topic) in TOPICS" :key="topic"><input type="radio" name="quorum-topic" :checked="topic === state.topic" @change="run.begin({ topic })" />{{ title }}</label>
        </fieldset>
        <div class="quorum-clients">
          <div
            v-for="client in clients"
            :key="client"
            :class="['quorum-client', { active: client === active }]"
            role="group"
            :aria-label="client"
          >
            <div class="quorum-read">
              <p><b>{{ client }}</b> <small>last read</small></p>
              <Carts :values="state.reads[client]?.values ?? []" :empty="state.reads[client] ? 'empty' : 'nothing'" />
            </div>
            <p class="quorum-buttons">
              <button
                type="button"
                class="kit-button small"
                :disabled="!nextItem(state)"
                @click="run.act({ type: 'add', client })"
                >{{ nextItem(state) ? `Add ${nextItem(state)}` : 'No items left'
                }}<span class="visually-hidden"> as {{ client }}</span></button
              >
              <button type="button" class="kit-button small" @click="run.act({ type: 'read', client })"
                >Read<span class="visually-hidden"> as {{ client }}</span></button
              >
            </p>
          </div>
        </div>
        <Picture :state="state" :speed="play.speed.value" @act="run.act($event)" />
      </div>
      <div>
        <GoalList :goals="goalsOf(state.topic)" :run="run" />
        <CollapsibleSection title="Messages of this event" is-open>
          <MessageList :rounds="state.cluster.rounds" />
        </CollapsibleSection>
      </div>
    </div>
  </DemoFrame>
</template>
