/* The tab's pages: data from the application's own server, links among Spark's pages. */
'use strict';

(() => {
  const {page, root, live, batch} = Quorum.main.dataset;
  const chosen = new URLSearchParams(location.search);
  const runAddress = run => `${root}/quorum/run/?id=${encodeURIComponent(run.id)}`;

  /** Behind a proxy, an application that has ended answers with another page, and not with silence. */
  function silence() {
    throw Object.assign(new Error('The application does not answer.'), {isSilence: live === 'true'});
  }

  async function get(path) {
    const response = await fetch(`${root}/quorum-data/${path}`).catch(silence);
    if (response.status === 204) return null;
    if (response.status === 404 && !response.redirected) throw new Error('No such run in this application');
    return response.json().catch(silence);
  }

  let modelFiles;

  /** Only the page of a run that has ended has a section about its model, so only that page loads the section's files. */
  async function withModelFiles(run) {
    if (page !== 'run' || !run?.summary) return run;
    const load = (tag, attributes) => new Promise((onload, onerror) => document.head.append(Quorum.el(tag, {...attributes, onload, onerror}))).catch(silence);
    modelFiles ??= Promise.all([load('script', {src: `${root}/quorum-data/model.js`}), load('link', {rel: 'stylesheet', href: `${root}/quorum-data/model.css`})]);
    await modelFiles;
    return run;
  }

  const sideBySide = ids => `${root}/quorum/compare/?${ids.map(id => 'id=' + encodeURIComponent(id)).join('&')}`;

  /** The tab begins with the list of runs, until a batch has announced itself. */
  function withBatch(answer) {
    if (page === 'start' && answer.batch) location.reload();
    return answer;
  }

  const source = {
    live: live === 'true',
    id: () => chosen.get('id') ?? '',
    ids: () => chosen.getAll('id'),
    runs: () => get('runs.json').then(withBatch),
    run: (id, query) => get('run.json?' + new URLSearchParams({id, ...query})).then(withModelFiles),
    state: run => (run.status === 'running' && live !== 'true' ? 'log ends early' : run.status),
    shown: run => live === 'true' || LaterApplications.linkTo(run),
    links: {
      run: runAddress,
      batch: () => `${root}/quorum/`,
      runs: () => `${root}/quorum/runs/`,
      comparison: runs => sideBySide(runs.map(run => run.id)),
      job: job => `${root}/jobs/job/?id=${job}`,
      of: run => [
        ...(batch === 'true' ? [['The batch', source.links.batch()]] : []),
        ['All runs', `${root}/quorum/runs/`],
        ['Plotted rounds as CSV', `${root}/quorum-data/rounds.csv?id=${encodeURIComponent(run.id)}`],
        ['Spark’s jobs', `${root}/jobs/`],
      ],
    },
  };

  function batchPage() {
    Batch.begin({...source, address: id => runAddress({id}), comparison: sideBySide});
    Quorum.main.append(Quorum.el('div', {class: 'links'}, Quorum.el('a', {href: source.links.runs()}, 'All runs of this application')));
    Quorum.repeatedly(async () => {
      const {page: data, ended, report, withdrawn, ...progress} = await get('batch.json');
      const goesOn = source.live && !ended;
      Batch.show(data, {isUnderWay: !ended, report, withdrawn, progress: goesOn ? progress : null, note: ended || goesOn ? null : 'the event log ends here'});
      return goesOn;
    });
  }

  // A page loads only its own scripts.
  const pages = {batch: batchPage, run: () => RunPage.show(source), compare: () => Runs.compare(source)};
  Quorum.show(pages[page] ?? Runs.list, source);
})();
