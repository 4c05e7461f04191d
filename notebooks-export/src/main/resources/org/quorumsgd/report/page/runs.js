/* Pages of several runs: a list, and some side by side. */
'use strict';

const Runs = (() => {
  const {
    main, el, colour, format, configurationOf, inWords, state, stateMark, titleOf, idBeside, roundOf, allRounds, roundsPerSecond, progressBar, link, lasting,
    SortedTable, tell, repeatedly,
  } = Quorum;
  const {Chart, view, look, within, axisChoice, smoothingChoice, COMPARISONS, COLOURS, AXES} = Charts;
  const COMPARED = 8;

  const inShort = run => lasting(run).map(alarm => alarm.kind).join(', ') || (run.alarms.length ? `${run.alarms.length} over` : '–');

  async function list(source) {
    const note = el('p');
    const links = el('div', {class: 'links'});
    const host = el('div', {id: 'quorum-list'});
    main.append(note, links, host);
    const table = new SortedTable(host, [
      {key: 'name', label: 'run', text: true, cell: run => el('span', null, link(source.links.run(run), titleOf(run)), el('small', null, idBeside(run)))},
      {key: 'state', label: 'state', text: true, cell: run => stateMark(run)},
      {key: 'alarming', label: 'alarms', text: true, cell: run => el('span', {class: run.lasting ? 'failure' : null}, run.alarming)},
      {key: 'words', label: 'algorithm', text: true, cell: run => run.words},
      {key: 'progress', label: 'rounds', cell: run => el('span', null, `${roundOf(run).toLocaleString('en')} / ${allRounds(run).toLocaleString('en')}`, progressBar(run))},
      {key: 'rate', label: 'rounds/s'}, {key: 'images_per_second', label: 'examples/s', cell: run => format(run.images_per_second, 4)},
      {key: 'train_loss', label: 'train loss'}, {key: 'validation_loss', label: 'validation loss'}, {key: 'test_loss', label: 'test loss'},
      {key: 'validation_error', label: 'validation error'}, {key: 'test_error', label: 'test error'}, {key: 'spread', label: 'spread'},
    ], 'Runs');
    await repeatedly(async () => {
      const {runs, batch} = await source.runs();
      note.textContent = runs.length ? `${runs.length} in this application` : 'None yet: a run appears here when it starts.';
      if (batch) links.replaceChildren(link(source.links.batch(), `The batch ${batch}`));
      else links.replaceChildren(...(runs.length > 1 ? [link(source.links.comparison(runs.slice(0, COMPARED)),
        runs.length > COMPARED ? `The first ${COMPARED} side by side` : 'Side by side')] : []));
      table.show(runs.map(run => ({
        ...run, ...run.latest, state: state(run), lasting: lasting(run).length, alarming: inShort(run), words: inWords(run), progress: roundOf(run) / allRounds(run), rate: roundsPerSecond(run),
      })));
      return source.live;
    });
  }

  async function compare(source) {
    const ids = source.ids().slice(0, COMPARED);
    const {runs: all, batch} = await source.runs();
    const chosen = new Set(ids.length ? ids : all.slice(0, COMPARED).map(run => run.id));
    const choice = el('details', null, el('summary', null, 'Choose runs'));
    choice.append(...all.map(run => el('div', null, link(
      source.links.comparison(all.filter(other => chosen.has(other.id) !== (other.id === run.id))), chosen.has(run.id) ? '− ' : '+ ', titleOf(run), ' ', idBeside(run)))));
    const host = el('div', {class: 'charts'});
    const tableHost = el('div');
    const axes = el('span');
    const tools = el('div', {class: 'links'}, axes, smoothingChoice());
    main.append(el('div', {class: 'links'}, link(source.links.runs(), 'All runs'),
      batch ? link(source.links.batch(), `The batch ${batch}`) : null),
      tableHost, tools, host, choice);
    const charts = new Map();
    let axis = 'epochs';

    async function load() {
      const range = view() && axis === 'rounds' ? {from: view()[0], to: view()[1]} : {}; // of other axes the server knows nothing
      const runs = await Promise.all([...chosen].map(id => source.run(id, {points: 200, ...range})));
      showDifferences(tableHost, runs, source);
      const offered = Object.keys(AXES).filter(name => runs.some(run => run.series[AXES[name]]));
      if (offered.length && !offered.includes(axis)) [axis] = offered;
      axes.replaceChildren(axisChoice(offered, axis, name => {
        axis = name;
        look(null);
      }));
      for (const chart of COMPARISONS) {
        const measured = runs.filter(run => run.series[chart.key] && run.series[AXES[axis]]);
        if (!measured.length) {
          charts.get(chart)?.remove();
          charts.delete(chart);
          continue;
        }
        if (!charts.has(chart)) charts.set(chart, new Chart(host, chart, COMPARISONS.indexOf(chart)));
        const [x, ...values] = uPlot.join(measured.map(run => within(view(), run.series[AXES[axis]], run.series[chart.key])));
        charts.get(chart).show(x, values.map((line, at) => ({
          label: measured[at].id, colour: colour('c' + runs.indexOf(measured[at]) % COLOURS), values: line,
        })), {over: axis});
      }
      return source.live && runs.some(run => run.status === 'running');
    }

    Charts.follow(() => load().catch(tell));
    await repeatedly(load);
  }

  /** One row a run: how it ended, and the keys in which the runs differ. */
  function showDifferences(host, runs, source) {
    const configurations = runs.map(run => configurationOf(run.configuration));
    const keys = [...new Set(configurations.flatMap(values => [...values.keys()]))]
      .filter(key => new Set(configurations.map(values => values.get(key))).size > 1);
    const results = ['train_loss', 'validation_loss', 'test_loss', 'validation_error', 'test_error', 'spread', 'mean_staleness', 'virtual_time'].filter(key => runs.some(run => run.latest[key] != null));
    host.replaceChildren();
    const table = new SortedTable(host, [
      {key: 'id', label: 'run', text: true, cell: row => el('span', null,
        el('span', {class: 'swatch', style: `background:${row.colour ?? colour('c' + row.at % COLOURS)}`}), link(source.links.run(row), row.id))},
      {key: 'state', label: 'state', text: true, cell: row => stateMark(row)},
      ...keys.map((key, at) => ({key: 'key' + at, label: key, cell: row => row['key' + at] ?? '–'})),
      ...results.map(key => ({key, label: key.replace('_', ' ')})),
      ...(runs.some(run => run.failure) ? [{key: 'failure', label: 'why it ended early', text: true, cell: row => row.failure || '–'}] : []),
    ], 'Differences in configuration and results');
    table.show(runs.map((run, at) => ({
      ...run, ...run.latest, at, state: state(run), ...Object.fromEntries(keys.map((key, index) => ['key' + index, configurations[at].get(key)])),
    })));
  }

  return {list, compare, showDifferences};
})();
