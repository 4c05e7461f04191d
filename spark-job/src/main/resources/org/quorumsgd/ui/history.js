/*
 * An event log cannot know what followed it. So the History Server is asked for later applications of the same name, and they
 * for a run with this id and start that has been resumed again.
 */
'use strict';

const LaterApplications = (() => {
  const {main, el} = Quorum;
  /** The server reads the whole log of each that is asked. */
  const MOST_ASKED = 3;
  const [, server, own, ownAttempt] = main.dataset.root.match(/^(.*)\/history\/([^/]+)(?:\/([^/]+))?\/?$/) ?? [];
  const json = address => fetch(address).then(answer => answer.json());
  let asked = false;

  const attemptsOf = ({id, attempts}) => attempts.map(({attemptId, startTimeEpoch}) => ({
    id, attemptId, start: startTimeEpoch, root: `${server}/history/${id}${attemptId ? '/' + attemptId : ''}`,
  }));

  async function next(run) {
    const application = await json(`${server}/api/v1/applications/${own}`);
    const attempts = attemptsOf(application);
    const {start} = attempts.find(each => each.attemptId === ownAttempt) ?? attempts[0];
    const later = (await json(`${server}/api/v1/applications?minDate=${new Date(start).toISOString().replace('Z', 'GMT')}`))
      .filter(({name}) => name === application.name).flatMap(attemptsOf).filter(each => each.start > start).sort((one, other) => one.start - other.start);
    for (const each of later.slice(0, MOST_ASKED)) {
      const {runs} = await json(`${each.root}/quorum-data/runs.json`).catch(() => ({runs: []})); // it may have no tab
      if (runs.some(({id, startMillis, resumptions}) => id === run.id && startMillis === run.startMillis && resumptions.length > run.resumptions.length)) return each;
    }
    return null;
  }

  /** Adds a link to the application that has continued a run, if the server has one. */
  async function linkTo(run) {
    if (asked || !own || !['interrupted', 'failed', 'running', 'stopped'].includes(run.status)) return;
    asked = true;
    const found = await next(run).catch(() => null); // the page stands without it
    if (!found) return;
    main.classList.add('continued');
    document.getElementById('quorum-heading').after(el('p', {id: 'quorum-continued', class: 'warning'}, 'This run was resumed in ',
      el('a', {href: `${found.root}/quorum/run/?id=${encodeURIComponent(run.id)}`}, found.id), ', which shows it from its first round.'));
  }

  return {linkTo};
})();
