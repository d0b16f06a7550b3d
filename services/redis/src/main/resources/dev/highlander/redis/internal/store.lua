-- Carries out one request of RedisStore. Nodes of different versions share these hashes, so their layout must not change.
--
-- Each shelf is a hash, with a field for each record. The hash of locks has further fields, whose names begin with a dot:
--   .server, .replicas  the server's ids, and how often a replica had attached, when the generation began
--   .generation         a random id, which is new whenever the server has forgotten the locks
--   .cause, .began      why and when that was
--   .changes, .0, .1 …  the number of changes, and a ring with the names of the latest records that changed
--   .size               the number of fields, which reveals an HDEL or HSET by hand
--   .proof              written only so that WAIT has something to wait for, or to see whether the server accepts writes
--   .lost:HASH          for each other hash that has had records: when it was last found to have vanished, or 0
-- Such a hash has the field .kept, so it does not vanish with its last record.
local locks, shelf = KEYS[1], KEYS[2]
local request, proved, servers, random, channel = ARGV[1], ARGV[2], tonumber(ARGV[3]), ARGV[4], ARGV[5]
local RING = 1024

local function info(section)
  local text = redis.pcall('INFO', section)
  return type(text) == 'string' and text or ''
end

local function field(text, name)
  local _, last = string.find(text, '\n' .. name .. ':', 1, true)
  return last and string.match(text, '^[^\r]*', last + 1)
end

local about, replication, stats = info('server'), info('replication'), info('stats')
local runId, replId = field(about, 'run_id'), field(replication, 'master_replid')
local full, partial = field(stats, 'sync_full'), field(stats, 'sync_partial_ok')
if not (runId and replId and full and partial) then
  return {'no-info'}
elseif (field(about, 'redis_mode') or field(about, 'server_mode')) == 'cluster' then
  return {'cluster'}
elseif field(replication, 'role') ~= 'master' then
  return {'replica'}
end
local _, online = string.gsub(replication, 'state=online', '')
if servers < 0 then -- A replica counts before it has its copy. A backup does not, and has the port 0.
  servers, online = 1, select(2, string.gsub(replication, '\nslave%d+:[^\r]-,port=[1-9]', ''))
end
if servers > 0 and online >= servers then
  return {'more-servers', tostring(online + 1)}
end

-- A server that may have lost writes forgets the locks. So does one to which a replica has attached: that replica may have given
-- another primary its majority meanwhile.
local server, replicas = runId .. ' ' .. replId, full .. ' ' .. partial
local noted = redis.call('HMGET', locks, '.server', '.replicas', '.generation', '.changes', '.size')
local generation, changes = noted[3], tonumber(noted[4])
local cause = not (noted[1] and generation and changes) and 'empty'
    or noted[1] ~= server and 'server'
    or noted[2] ~= replicas and 'replica'

-- Notes a change for the views. Without a name, they fall so far behind that they list anew.
local function note(name)
  changes = changes + (name and 1 or RING + 1)
  redis.call('HSET', locks, '.changes', changes, '.' .. changes % RING, name or '', '.size', 0)
end

local function publish(hint)
  redis.call('HSET', locks, '.size', redis.call('HLEN', locks))
  redis.call('PUBLISH', channel, hint or '')
end

local function announce(name, hint)
  note(name)
  publish(hint)
end

if cause then
  generation, changes = random, 0
  redis.call('HSET', locks, '.proof', random) -- a full server refuses only the first write of a script, and never DEL
  redis.call('DEL', locks)
  redis.call('HSET', locks, '.server', server, '.replicas', replicas, '.generation', generation, '.proof', random,
    '.cause', cause, '.began', redis.call('TIME')[1])
  announce()
elseif tonumber(noted[5]) ~= redis.call('HLEN', locks) then
  announce()
end

if proved ~= generation then
  if servers > 1 then
    redis.call('HSET', locks, '.proof', random)
  end
  local origin = redis.call('HMGET', locks, '.cause', '.began')
  local age = redis.call('TIME')[1] - (tonumber(origin[2]) or 0)
  return {'unproved', generation, origin[1] or 'empty', tostring(age)}
end

-- A value is a checksum, a space, and a JSON array: birth, a random id, and the parts of the content. Returns the name, the version and
-- that array. Outside the hash of locks, the random id ends with the id of the server that took the write.
local function decode(name, value)
  if not value then
    return nil
  end
  local json = string.sub(value, 42)
  local sum = redis.sha1hex(name .. json)
  if sum == string.sub(value, 1, 40) then
    return {name, generation .. sum, cjson.decode(json)}
  elseif shelf ~= locks then
    return {name, generation .. sum, {}}
  end
  -- No view has heard of this edit. The holder must hear of it before another node begins to count.
  redis.call('HDEL', locks, name)
  announce()
  return nil
end

local function read(name)
  return decode(name, redis.call('HGET', shelf, name))
end

local function list()
  local records, fields = {}, redis.call('HGETALL', shelf)
  for i = 1, #fields, 2 do
    if string.sub(fields[i], 1, 1) ~= '.' then
      records[#records + 1] = decode(fields[i], fields[i + 1])
    end
  end
  return records
end

-- Redis evicts each hash on its own. So the locks and the shelf both get a mark, and a missing one reveals the loss. Returns its time.
local function mark()
  local lost = redis.call('HGET', locks, '.lost:' .. shelf)
  local isNew = not lost and shelf ~= locks and redis.call('HLEN', shelf) > 0
  if isNew or (lost and not redis.call('HGET', shelf, '.kept')) then
    lost = isNew and 0 or redis.call('TIME')[1]
    if type(redis.pcall('HSET', shelf, '.kept', 1)) == 'number' then -- a full server must still answer reads
      redis.call('HSET', locks, '.lost:' .. shelf, lost)
      redis.call('HSET', locks, '.size', redis.call('HLEN', locks))
    end
  end
  return tonumber(lost) or 0
end

-- An answer about another shelf than the locks ends with the time of its last loss, so that each node notices a new one.
local function answer(outcome, records)
  return {outcome, records, shelf ~= locks and tostring(mark()) or nil}
end

if request == 'inspect' then
  local memory, lost = info('memory'), mark()
  return {'inspected', field(memory, 'maxmemory_policy') or '', field(memory, 'maxmemory') or '0', tostring(redis.call('TIME')[1] - lost),
    field(info('persistence'), 'aof_enabled') or '0'}
elseif request == 'probe' then
  local result = redis.pcall('HSET', locks, '.proof', random)
  return type(result) == 'table' and {'refused', result.err} or {'accepted'}
elseif request == 'read' then
  local records = {}
  for i = 6, #ARGV do
    records[#records + 1] = read(ARGV[i])
  end
  return answer('read', records)
elseif request == 'restored' then
  -- A record that another server has written comes from a dump, unless this server keeps a log, has started empty, or was a replica.
  local record, disk = read(ARGV[6]), info('persistence')
  local isRestored = record and string.sub(record[3][2] or '', -#runId) ~= runId and field(disk, 'aof_enabled') ~= '1'
    and field(disk, 'rdb_last_load_keys_loaded') ~= '0' and (field(stats, 'total_net_repl_input_bytes') or '0') == '0'
  return answer(isRestored and 'restored' or 'read', {})
elseif request == 'compare' then -- the arguments are names, each with a version
  local same = {}
  for i = 6, #ARGV, 2 do
    local record = read(ARGV[i])
    same[#same + 1] = record and record[2] == ARGV[i + 1] and ARGV[i] or nil
  end
  return answer('read', same)
elseif request == 'list' then
  return answer('read', list())
elseif request == 'view' then
  local seen, records, deleted, known = tonumber(ARGV[7]), {}, {}, {}
  local function isNear()
    return ARGV[6] == generation and seen <= changes and changes - seen <= RING
  end
  if isNear() then
    for change = seen + 1, changes do
      local name = redis.call('HGET', locks, '.' .. change % RING)
      if name and not known[name] then
        known[name] = true
        local record = read(name)
        table.insert(record and records or deleted, record or name)
      end
    end
  end
  if isNear() then -- reading may have found an edit
    return {'changed', records, generation, tostring(changes), deleted}
  end
  records = list()
  return {'all', records, generation, tostring(changes)}
end

-- What remains is a write. It names the version that it expects, or none for a creation.
local function isAt(old, version)
  return (old and old[2] or '') == version
end

-- Stores the content that the arguments from first to last hold.
local function put(name, old, first, last)
  local json = cjson.encode({old and old[3][1] or random, shelf == locks and random or random .. runId, unpack(ARGV, first, last)})
  local value = redis.sha1hex(name .. json) .. ' ' .. json
  redis.call('HSET', shelf, name, value)
  return value
end

if request == 'batch' then -- each write begins with the number of its arguments
  local at, before = 6, changes
  while at <= #ARGV do
    local name, last = ARGV[at + 1], at + tonumber(ARGV[at])
    local old = read(name)
    if isAt(old, ARGV[at + 2]) then
      put(name, old, at + 3, last)
      note(name)
    end
    at = last + 1
  end
  if changes == before then
    return answer('conflict', {})
  end
  publish()
  return answer('written', {})
end

local name = ARGV[6]
local old = read(name)
if not isAt(old, ARGV[7]) then
  return answer('conflict', {})
end
local value
if request == 'delete' then
  redis.call('HDEL', shelf, name)
else
  value = put(name, old, 8, #ARGV)
end
if request == 'heartbeat' then -- the class HeartbeatFeed reads this message
  local written, seal = ARGV[10], ''
  for i = 12, #ARGV, 2 do
    seal = ARGV[i] == 'seal' and ARGV[i + 1] or seal
  end
  announce(name, table.concat({name, old[2], decode(name, value)[2], written, seal}, ' '))
elseif shelf == locks then
  announce(name)
end
return answer('written', {(decode(name, value))})
