/* The page of one run. */
'use strict';

const RunPage = (() => {
  const {
    main, el, colour, format, time, duration, valuesOf, clockOf, inWords, stateMark, titleOf, roundOf, allRounds, roundsPerSecond, progressBar, link, lasting,
    SortedTable, tiles, tell, repeatedly,
  } = Quorum;
  const {Chart, view, look, within, smoothingChoice, COLOURS} = Charts;

  const measure = (key, label) => ({key, label});
  const varies = values => new Set(values.filter(value => value != null)).size > 1;
  const errorUnit = run => ((valuesOf(run).get('model.loss') ?? 'cross-entropy') === 'cross-entropy' ? 'misclassified fraction' : '1 − R²');
  const LAYERS = {title: 'Spread of each layer', unit: 'part of the spread', log: true, series: []};
  const CHARTS = [
    {title: 'Loss', unit: 'loss', alarms: ['Diverging'], marksChoice: true, series: [
      measure('train_loss', 'train, mean of agents'), measure('validation_loss', 'validation'), measure('test_loss', 'test')]},
    {title: 'Error of the quorum model', unitOf: errorUnit, marksChoice: true, series: [
      {...measure('validation_error', 'validation'), colour: 1}, {...measure('test_error', 'test'), colour: 2}]}, // those of the losses
    {title: 'Spread of the agents', unit: '(1/p) Σ |xⁱ − x̄|²', log: true, alarms: ['Desynchronized', 'Collapsed'], series: [
      measure('spread', 'spread'), {label: 'theory’s bound', dash: [6, 4], of: run => run.spreadBound}]},
    LAYERS,
    {title: 'Distortion of the centre’s gradient', unit: 'distortion', log: true, series: [measure('distortion', 'distortion')]},
    {title: 'Noise of the centre’s gradient', unit: 'centre / agent', series: [
      measure('noise_ratio', 'measured'), {label: '1/√p, independent agents', dash: [6, 4], of: run => 1 / Math.sqrt(run.agents)}]},
    {title: 'Length of a round', unit: 'steps', series: [measure('local_steps', 'local steps')]},
    {title: 'Steered rate and pull', unit: 'factor', needs: 'rate_factor', series: [
      measure('rate_factor', 'factor on the learning rate'), measure('pull', 'pull, η k')]},
    {title: 'Useful agents', unit: 'noise / signal', log: true, series: [
      measure('useful_agents', 'measured'), {label: 'agents of this run', dash: [6, 4], of: run => run.agents}]},
    {title: 'Distances', unit: 'distance', log: true, series: [
      measure('center_quorum_distance', 'centre to quorum'), measure('pairwise_max_distance', 'farthest two agents')]},
    {title: 'Staleness', unit: 'staleness of a commit', series: [
      measure('mean_staleness', 'mean'), measure('rms_staleness', 'root mean square'), measure('largest_staleness', 'largest')]},
    {title: 'Energies of GEM', unit: 'energy', log: true, series: [
      measure('central_energy', 'central'), measure('proxy_energy', 'proxy')]},
    {title: 'Scalings that are clamped', unit: 'share of the parameters', series: [measure('clamped_share', 'share')]},
    {title: 'Gradients in flight', unit: 'gradients', drawn: varies, series: [
      measure('gradients_in_flight', 'in flight'), measure('set_difference', 'in one of two models only')]},
    {title: 'Learning rate', unit: 'η', series: [measure('learning_rate', 'learning rate')]},
    {title: 'Pull on the quorum variable', unit: 'factor', series: [{...measure('pull', 'pull'), unless: 'rate_factor'}]},
    {title: 'Coupling gain', unit: 'k', drawn: values => values.some(value => value), series: [{...measure('coupling_gain', 'gain'), unless: 'rate_factor'}]},
    {title: 'Time of a round', unit: 'seconds', log: true, needs: 'slowest_agent_seconds', alarms: ['Agent stuck'], series: [
      measure('slowest_agent_seconds', 'compute, slowest agent'), measure('broadcast_seconds', 'broadcast'), measure('gather_seconds', 'gather'),
      measure('driver_seconds', 'driver'), measure('evaluation_seconds', 'evaluation'),
      {...measure('overhead_seconds', 'overhead'), unless: 'broadcast_seconds'}]},
    {title: 'Throughput', unit: 'examples / s', alarms: ['Slower than before', 'Slow exchanges'], series: [measure('images_per_second', 'examples/s')]},
    {title: 'Between hosts and devices', unit: 'bytes per round', series: [measure('device_bytes', 'all agents')]},
  ];
  const OF_EACH_AGENT = [
    {title: 'Train loss of each agent', unit: 'loss', key: 'loss'},
    {title: 'Learning rate of each agent', unit: 'η', key: 'learningRate'},
    {title: 'Staleness of each agent’s last commit', unit: 'staleness', key: 'staleness'},
  ];
  const HISTOGRAM = {title: 'Staleness of all commits', unit: 'commits', bars: true};
  const COLUMNS = [
    ['round', 'round'], ['epoch', 'epoch'], ['train_loss', 'train loss'], ['validation_loss', 'validation loss'],
    ['validation_error', 'validation error'], ['test_loss', 'test loss'], ['test_error', 'test error'], ['spread', 'spread'],
    ['center_quorum_distance', 'centre–quorum'], ['gradient_norm', 'gradient norm'], ['learning_rate', 'η'], ['coupling_gain', 'k'],
    ['slowest_agent_seconds', 'compute, s'], ['overhead_seconds', 'overhead, s'], ['images_per_second', 'examples/s'],
    ['broadcast_seconds', 'broadcast, s'], ['gather_seconds', 'gather, s'], ['driver_seconds', 'driver, s'],
    ['evaluation_seconds', 'evaluation, s'], ['slowest_agent', 'slowest agent'],
    ['mean_staleness', 'mean staleness'], ['rms_staleness', 'r.m.s. staleness'], ['largest_staleness', 'largest staleness'],
    ['virtual_time', 'virtual time'], ['gradients_in_flight', 'in flight'], ['set_difference', 'set difference'],
    ['central_energy', 'central energy'], ['proxy_energy', 'proxy energy'], ['clamped_share', 'clamped'],
    ['device_bytes', 'bytes to and from devices'],
  ];

  const lasted = alarm => (alarm.to == null ? `since round ${format(alarm.from)}`
    : alarm.to === alarm.from ? `in round ${format(alarm.from)}` : `in rounds ${format(alarm.from)} to ${format(alarm.to)}`);

  const resumption = ({restart, atMillis, afterRound}) => `${restart ? 'Restarted' : 'Resumed'} ${time(atMillis)} after round ${format(afterRound)}.`;

  /** What went wrong; what lasts comes first. */
  const alarmList = run => el('ul', {class: 'alarms'}, ...[...run.alarms].sort((a, b) => (a.to != null) - (b.to != null)).map(alarm =>
    el('li', {class: alarm.to == null ? 'lasting' : null}, el('strong', null, `${alarm.kind} ${lasted(alarm)}`), ': ', alarm.text)));

  /** AlarmRules.java judges the spread of agents that are pulled together in rounds, from the tenth on. */
  function synchronization(run) {
    const {coupling_gain: gain, pull, spread} = run.latest;
    const has = kind => lasting(run).some(alarm => alarm.kind === kind);
    if (run.agents < 2 || clockOf(run) !== 'none' || !(spread > 0)) return '';
    if (run.algorithm === 'none') return 'The agents are not coupled.';
    if (has('Desynchronized')) return 'The agents are not synchronized: they drift apart.';
    if (has('Collapsed')) return 'The agents are so closely synchronized that they are copies of each other.';
    return (gain > 0 || pull > 0) && run.logged >= 10 ? 'The agents are synchronized: their spread stays within its usual range.' : '';
  }

  function timeParts({total: since, earlier = 0, ...ofThisPart}) {
    const total = since + earlier;
    const parts = {...ofThisPart, rounds_before_resuming: earlier};
    const shown = Object.entries(parts).map(([key, seconds], i) => ({
      seconds, style: `--part: var(--c${i})`, text: `${key.replaceAll('_', ' ')} ${seconds < 100 ? format(seconds, 2) + ' s' : duration(seconds)}`,
    })).filter(part => part.seconds > 0);
    return [
      el('div', null, ...shown.map(part => el('i', {title: part.text, style: `${part.style}; flex: ${part.seconds / total}`}))),
      el('p', null, `${duration(total)} in all:`, ...shown.map(({style, text}) => el('span', {style}, text))),
    ];
  }

  async function show(source) {
    const id = source.id();
    const parts = Object.fromEntries(['heading', 'words', 'failure', 'alarms', 'links', 'outcome', 'progress', 'tiles', 'time', 'tools', 'charts', 'model', 'rows', 'configuration']
      .map(name => [name, el('div', {id: 'quorum-' + name})]));
    main.append(...Object.values(parts));
    parts.charts.className = 'charts';
    parts.tiles.className = 'tiles';
    parts.tools.className = 'links';
    const reset = el('button', {type: 'button', disabled: '', onclick: () => look(null)}, 'all rounds');
    parts.tools.append(reset, smoothingChoice(), el('span', {class: 'hint'}, 'Drag over a chart or press + to zoom, click a name below it to hide a line.'));
    const charts = new Map();
    let strip = null;
    parts.rows.append(el('h3', null, 'Last rounds'));
    const rowsHost = parts.rows.appendChild(el('div'));
    let table = null;
    let seen = -1;
    let summarized; // the seconds of the summary that is shown

    async function load(force) {
      const query = {points: Math.min(600, Math.max(200, main.clientWidth >> 1))};
      if (!force && seen >= 0) query.seen = seen;
      if (view()) [query.from, query.to] = view();
      const run = await source.run(id, query);
      if (!run) return true;
      seen = run.status === 'running' ? run.logged : -1;
      describe(run);
      draw(run);
      source.shown?.(run);
      return source.live && (run.status === 'running' || run.pauses);
    }

    function describe(run) {
      const {latest, table: rows} = run;
      document.title = `${titleOf(run)} - Quorum`;
      parts.heading.replaceChildren(el('h2', null, titleOf(run), ' ', stateMark(run)));
      const round = clockOf(run) === 'none' ? '' : ` A round is ${run.agents} ${run.algorithm === 'dasgd' ? 'gradients' : 'commits'}.`;
      parts.words.replaceChildren(el('p', null, `${inWords(run)}.${round} Run ${run.id}, started ${time(run.startMillis)}.`),
        run.resumptions.length ? el('p', {id: 'quorum-resumptions'}, run.resumptions.map(resumption).join(' ')) : '',
        run.status === 'running' && source.live ? el('p', {id: 'quorum-synchronization'}, synchronization(run)) : '',
        run.report && run.status !== 'failed' ? el('p', {id: 'quorum-report'}, run.status === 'running' ? 'Its report will be at ' : 'Its report is at ', run.report) : '');
      parts.failure.replaceChildren(...(run.failure ? [el('p', {class: 'failure'}, run.failure)] : []), run.wayOn ? el('p', {id: 'quorum-way-on'}, run.wayOn) : '',
        ...(run.warnings ?? []).filter(text => text !== run.evaluation?.warning).map(text => el('p', {class: 'warning'}, text)));
      parts.alarms.replaceChildren(...(run.alarms.length ? [alarmList(run)] : []));
      parts.links.className = 'links';
      parts.links.replaceChildren(...source.links.of(run).map(([text, address, download]) => el('a', {href: address, download}, text)));
      if (run.summary?.seconds !== summarized) {
        summarized = run.summary?.seconds;
        parts.outcome.replaceChildren(...(run.summary ? DeliveredModel.outcome(run) : []));
        parts.model.replaceChildren(...(run.summary ? DeliveredModel.section(run) : []));
        parts.time.replaceChildren(...(run.summary?.time ? timeParts(run.summary.time) : []));
      }
      parts.progress.replaceChildren(progressBar(run));
      const sum = key => (rows[key] ?? []).reduce((total, value) => total + (value ?? 0), 0);
      const [compute, overhead] = [sum('slowest_agent_seconds'), sum('overhead_seconds')];
      // Of the whole run once it has ended; before that, of its last rounds.
      const overheadShare = run.summary?.overhead_fraction ?? (compute + overhead > 0 ? overhead / (compute + overhead) : null);
      const rates = (rows.images_per_second ?? []).filter(value => value > 0);
      const throughput = run.summary?.images_per_second ?? rates.length / rates.reduce((total, value) => total + 1 / value, 0);
      const shares = run.perAgent.slowestShare;
      const slowest = shares.indexOf(Math.max(...shares));
      const rate = roundsPerSecond(run);
      parts.tiles.replaceChildren(...tiles([
        ['rounds', `${roundOf(run).toLocaleString('en')} / ${allRounds(run).toLocaleString('en')}`],
        ['epoch', format(latest.epoch, 4)],
        [run.endMillis ? 'took' : 'running for', duration(latest.wall_seconds)],
        ['time left', run.status === 'running' && source.live ? duration((allRounds(run) - roundOf(run)) / rate) : null],
        ['rounds/s', format(rate, 3)],
        ['examples/s', format(throughput >= 1000 ? Math.round(throughput) : throughput, 4)],
        ['overhead per round', overheadShare == null ? null : format(100 * overheadShare, 3) + ' %'],
        ['most often slowest', shares.length > 1 && latest.slowest_agent_seconds != null ? `agent ${slowest}${new Set(run.perAgent.host).size > 1 ? ' on ' + run.perAgent.host[slowest] : ''} (${format(100 * shares[slowest], 2)} %)` : null],
        ['train loss', format(latest.train_loss)],
        ['validation loss', format(latest.validation_loss)],
        ['test loss', format(latest.test_loss)],
        ['validation error', format(latest.validation_error)],
        ['test error', format(latest.test_error)],
        ['spread', latest.spread === 0 ? null : format(latest.spread)],
        ['useful agents', format(run.summary?.useful_agents ?? latest.useful_agents, 2)],
        ...stalenessTiles(run),
      ]));
      if (!parts.configuration.childElementCount) {
        parts.configuration.append(el('details', null, el('summary', null, 'Configuration'), el('pre', null, run.configuration)));
      }
    }

    function draw(run) {
      const {series} = run;
      const joints = run.resumptions.map(({afterRound, restart}) => ({round: afterRound, label: restart ? 'restarted' : 'resumed'}));
      reset.disabled = !view();
      for (const chart of CHARTS) {
        const present = chart.series.filter(s => !series[s.unless]).filter(s => s.of?.(run) != null || (series[s.key] ?? []).some(value => value != null && (!chart.log || value > 0)));
        if (!present.some(s => s.key) || (chart.needs && !series[chart.needs])) continue;
        if (!charts.has(chart) && chart.drawn && !present.some(s => chart.drawn(series[s.key]))) continue;
        if (!charts.has(chart)) charts.set(chart, new Chart(parts.charts, {...chart, unit: chart.unit ?? chart.unitOf(run)}, CHARTS.indexOf(chart)));
        charts.get(chart).show(series.round, present.map(s => ({
          label: s.label, colour: colour('c' + (s.colour ?? chart.series.indexOf(s))), dash: s.dash,
          values: s.of ? series.round.map(() => s.of(run)) : series[s.key],
        })), {
          joints, marks: run.alarms.filter(alarm => chart.alarms?.includes(alarm.kind)),
          chosen: chart.marksChoice && run.summary?.delivered?.best ? run.summary.delivered.round : null,
        });
      }
      const {perLayer} = run;
      if (perLayer.names.length > 1 && perLayer.spread.some(line => line.some(value => value > 0))) {
        if (!charts.has(LAYERS)) charts.set(LAYERS, new Chart(parts.charts, LAYERS, CHARTS.indexOf(LAYERS)));
        const [x, ...lines] = within(view(), perLayer.round, ...perLayer.spread);
        charts.get(LAYERS).show(x, lines.map((values, at) => ({label: perLayer.names[at], colour: colour('c' + at % COLOURS), values})));
      }
      const nameOf = line => line.name.replace(/^(train|validation)_/, '');
      for (const name of new Set((run.own ?? []).map(nameOf))) {
        const lines = run.own.filter(line => nameOf(line) === name);
        const isOfRule = lines[0].name.startsWith('rule_');
        if (!charts.has(name)) charts.set(name, new Chart(parts.charts, {title: name, unit: isOfRule ? 'the rule’s own' : 'the model’s own'}, 1));
        const [x, ...values] = uPlot.join(lines.map(line => within(view(), line.round, line.value)));
        charts.get(name).show(x, lines.map((line, at) => {
          const isTrain = line.name.startsWith('train_');
          return {label: isTrain ? 'train, mean of agents' : isOfRule ? 'rule' : 'validation', colour: colour(isTrain ? 'c0' : 'c1'), values: values[at]};
        }), {joints, chosen: run.summary?.delivered?.best ? run.summary.delivered.round : null});
      }
      for (const chart of OF_EACH_AGENT) {
        const lines = run.perAgent[chart.key];
        if (!(lines?.length > 1)) continue;
        if (!charts.has(chart)) charts.set(chart, new Chart(parts.charts, chart, CHARTS.length + OF_EACH_AGENT.indexOf(chart)));
        charts.get(chart).show(run.perAgent.round, lines.map((values, agent) => ({
          label: 'agent ' + agent, colour: colour('c' + agent % COLOURS), values,
        })));
      }
      if (run.staleness) {
        if (!charts.has(HISTOGRAM)) charts.set(HISTOGRAM, new Chart(parts.charts, HISTOGRAM, CHARTS.length + OF_EACH_AGENT.length));
        charts.get(HISTOGRAM).show(run.staleness.bars.from, [{label: 'commits', colour: colour('c0'), values: run.staleness.bars.commits}], {over: 'staleness'});
      }
      if (run.perAgent.distance.length > 1) {
        strip ??= new Strip(parts.charts, CHARTS.length + OF_EACH_AGENT.length + 1);
        strip.show(run.perAgent);
      }
      const rows = run.table;
      const columns = columnsOf(run, source);
      if (!table || columns.map(({key}) => key).join() !== table.columns.map(({key}) => key).join()) {
        rowsHost.replaceChildren();
        table = new SortedTable(rowsHost, columns, 'Last rounds');
      }
      table.show((rows.round ?? []).map((_, at) => Object.fromEntries(Object.entries(rows).map(([key, values]) => [key, values[at]]))).reverse());
    }

    Charts.follow(() => load(true).catch(tell));
    await repeatedly(() => load(false));
  }

  /** Those of which the run has measured anything. */
  function columnsOf({latest, series, table}, source) {
    const measured = key => (key === 'slowest_agent' ? table[key] && latest.slowest_agent_seconds != null
      : key === 'coupling_gain' ? series[key]?.some(gain => gain) : latest[key] != null);
    const jobs = source.links.job && table.job?.some(job => job >= 0);
    return [...COLUMNS.filter(([key]) => measured(key)).map(([key, label]) => ({key, label})),
      ...(jobs ? [{key: 'job', label: 'Spark job', cell: row => (!(row.job >= 0) ? '–' : link(source.links.job(row.job), String(row.job)))}] : [])];
  }

  /** Of all commits where the source knows them, otherwise of those of the newest round. */
  function stalenessTiles({staleness, implicitMomentum, latest}) {
    return [
      ...(staleness ? [['S_avg', format(staleness.mean, 4)], ['S_rms', format(staleness.rms, 4)], ['S_max', format(staleness.largest)]]
        : [['mean staleness', format(latest.mean_staleness, 4)], ['largest staleness', format(latest.largest_staleness)]]),
      ['implicit momentum', format(implicitMomentum, 3)],
      ['virtual time', format(latest.virtual_time)],
    ];
  }

  return {show};
})();
