/**
 * The actions that HAProxy's rules cannot express. HAProxy continues after an error in an action, so one that checks
 * access reports success in a variable.
 */
import { mirrorScript } from './mirror-script.ts';

/** Marks a request of the script, to an authentication service or for an error page, and names its backend. */
export const authHeader = 'x-coxswain-auth';
/** How many Set-Cookie headers of an authentication service reach the client. */
export const authCookiesMax = 4;

/** Computes the path that most servers would see, for routing. The request is unchanged. */
const normalizePath = `core.register_action("normalize-path", { "http-req" }, function(txn)
  local raw = txn.sf:path()
  local is_bad = raw:find("%%00") or raw:gsub("%%%x%x", ""):find("%%")
  local path = raw:gsub("%%(%x%x)", function(hex)
    local character = string.char(tonumber(hex, 16))
    return character:find("[^!-~]") == nil and character:find("[%%?#]") == nil and character or "%" .. hex:upper()
  end)
  local kept, last = {}, ""
  for segment in path:gmatch("/([^/]*)") do
    last = segment
    if segment == ".." then is_bad, kept[#kept] = is_bad or #kept == 0, nil
    elseif segment ~= "" and segment ~= "." then kept[#kept + 1] = segment end
  end
  if last == "" or last == "." or last == ".." then kept[#kept + 1] = "" end
  txn:set_var("txn.path", "/" .. table.concat(kept, "/"))
  if is_bad then txn:set_var("txn.is_bad_path", true) end
end)`;

/** A leaky bucket for each zone and client, as in nginx. All are forgotten when there are 10,000. */
const limitRequests = `local buckets, bucket_count = {}, 0

core.register_action("limit-requests", { "http-req" }, function(txn, zone, per_second, burst)
  local key, time = zone .. " " .. txn.sf:src(), core.now()
  local now, bucket = time.sec + time.usec / 1e6, buckets[key]
  local excess = bucket and math.max(0, bucket.excess - (now - bucket.time) * tonumber(per_second) + 1) or 0
  if excess > tonumber(burst) then return txn:set_var("txn.is_limited", true) end
  if not bucket and bucket_count >= 10000 then buckets, bucket_count = {}, 0 end
  buckets[key], bucket_count = { excess = excess, time = now }, bucket_count + (bucket and 0 or 1)
end, 3)`;

/** Counts a body of unknown length. A filter cannot respond while data flows, so it aborts the request at its end. */
const limitBody = `local BodyLimit = { id = "limit-body", flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit

function BodyLimit:new() return setmetatable({}, BodyLimit) end

function BodyLimit:http_headers(txn, message)
  if message:is_resp() then return end
  self.remaining = txn:get_var("txn.body_limit")
  if self.remaining then filter.register_data_filter(self, message.channel) end
end

function BodyLimit:http_payload(txn, message)
  self.remaining = self.remaining - #(message:body(0, -1) or "")
  if self.remaining < 0 then txn:set_var("txn.is_too_large", true) end
end

function BodyLimit:http_end(txn, message)
  if not message:is_resp() and self.remaining and self.remaining < 0 then return filter.ERROR end
end

core.register_filter("limit-body", BodyLimit, function(class) return class end)`;

/**
 * Aborts a response that is incomplete at its deadline. HAProxy's own timeouts only measure pauses. Each attempt starts
 * the analysis of the response again. A filter can fail only at the end of a message, so it pretends that the end has
 * come. An upgraded connection has no deadline.
 */
const deadline = `local Deadline = { id = "deadline", flags = filter.FLT_CFG_FL_HTX }
Deadline.__index = Deadline

-- HAProxy 3 loops until its watchdog kills it if a wake time stays in the past, and a filter cannot unset one.
local never_ms = 1000000000

local function now_ms()
  local time = core.now()
  return time.sec * 1000 + time.usec // 1000
end

function Deadline:new() return setmetatable({}, Deadline) end

function Deadline:start_analyze() self.start_ms = now_ms() end

function Deadline:end_analyze() filter.wake_time(never_ms) end

function Deadline:http_end(txn, message)
  if not message:is_resp() then self.start_ms = now_ms() return end
  filter.wake_time(never_ms)
  if not self.is_late then return end
  message:unset_eom()
  return filter.ERROR
end

function Deadline:http_headers(txn, message)
  if not message:is_resp() or txn.f:status() == 101 then return end
  self.end_ms = self.start_ms + txn:get_var("txn.deadline_ms")
  filter.register_data_filter(self, message.channel)
end

function Deadline:http_payload(txn, message)
  local remaining_ms = self.end_ms - now_ms()
  filter.wake_time(remaining_ms > 0 and remaining_ms or 1000)
  if remaining_ms > 0 or message:eom() then return end
  self.is_late = true
  -- HAProxy 3.0 to 3.2 forget the flags of an unused buffer. This write is too large to succeed, but counts as a use.
  message:set((" "):rep(message:input() + 1024 * 1024))
  message:set_eom()
end

core.register_filter("deadline", Deadline, function(class) return class end)`;

/** Hashes are slow by design, so up to 1,000 correct passwords are remembered. */
const checkPassword = `local alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

local function apr1(txn, password, salt)
  local function md5(text) return txn.c:digest(text, "md5") end
  local text = password .. "$apr1$" .. salt .. md5(password .. salt .. password):rep(#password // 16 + 1):sub(1, #password)
  local bits = #password
  while bits > 0 do
    text = text .. (bits & 1 == 1 and "\\0" or password:sub(1, 1))
    bits = bits >> 1
  end
  local sum = md5(text)
  for round = 0, 999 do
    local middle = (round % 3 > 0 and salt or "") .. (round % 7 > 0 and password or "")
    sum = md5(round & 1 == 1 and password .. middle .. sum or sum .. middle .. password)
  end
  text = "$apr1$" .. salt .. "$"
  for _, places in ipairs({ { 1, 7, 13 }, { 2, 8, 14 }, { 3, 9, 15 }, { 4, 10, 16 }, { 5, 11, 6 }, { 12 } }) do
    local value = 0
    for _, place in ipairs(places) do value = value << 8 | sum:byte(place) end
    for _ = 0, #places do
      text = text .. alphabet:sub((value & 63) + 1, (value & 63) + 1)
      value = value >> 6
    end
  end
  return text
end

local function is_correct(txn, list, hash, password)
  local scheme, rest = hash:match("^{(%u+)}(.*)")
  if scheme == "PLAIN" then return txn.c:sha1("-" .. password) == txn.c:sha1("-" .. rest) end
  if scheme then
    local bytes = txn.c:b64dec(rest)
    return txn.c:sha1(password .. bytes:sub(21)) == bytes:sub(1, 20)
  end
  local salt = hash:match("^%$apr1%$([^$]*)")
  if salt then return apr1(txn, password, salt) == hash end
  local result = txn.f:http_auth(list)
  return result == true or result == 1
end

local correct, correct_count = {}, 0

core.register_action("check-password", { "http-req" }, function(txn, list)
  local hash, password = txn:get_var("txn.hash"), txn.f:http_auth_pass()
  if not password or #password > 256 then return end
  local key = hash .. "\\n" .. password
  if not correct[key] then
    if not is_correct(txn, list, hash, password) then return end
    if correct_count >= 1000 then correct, correct_count = {}, 0 end
    correct[key], correct_count = true, correct_count + 1
  end
  txn:set_var("txn.password_ok", true)
end, 1)`;

/**
 * Sends the request's headers to the proxy's own frontend `auth`, which has validated the response that comes back. The
 * cache is emptied when it has 10,000 responses.
 */
const checkRequest = `local function escape(text, class)
  return (text:gsub(class, function(character) return ("%%%02X"):format(character:byte()) end))
end

local function auth_request(txn, backend, method, added_names)
  local function clean(name) return escape(txn:get_var(name), "[%c ]") end
  local own = {
    host = clean("txn.auth_host"),
    connection = "close",
    ["content-length"] = "0",
    ["${authHeader}"] = backend,
    ["x-original-url"] = clean("txn.scheme") .. "://" .. txn.sf:req_hdr("host") .. txn.sf:pathq(),
    ["x-original-method"] = txn.sf:method(),
    ["x-auth-request-redirect"] = clean("txn.auth_redirect"),
    ["x-forwarded-for"] = txn:get_var("txn.client"),
    ["x-sent-from"] = "nginx-ingress-controller",
  }
  local index = 0
  for name in added_names:gmatch("[^,]+") do
    index = index + 1
    own[name] = txn:get_var("txn.auth_header" .. index):sub(2)
  end
  local dropped = { ["transfer-encoding"] = true, upgrade = true, expect = true, te = true }
  local lines = { method .. " " .. clean("txn.auth_path") .. " HTTP/1.1" }
  for name, value in pairs(own) do
    if value ~= "" then lines[#lines + 1] = name .. ": " .. escape(value, "%c") end
  end
  for name, values in pairs(txn.http:req_get_headers()) do
    if not own[name:gsub("_", "-")] and not dropped[name] then
      for index = 0, #values do lines[#lines + 1] = name .. ": " .. escape(values[index], "[\\r\\n]") end
    end
  end
  return table.concat(lines, "\\r\\n") .. "\\r\\n\\r\\n"
end

local function read_head(socket)
  local status, headers = tonumber((socket:receive("*l") or ""):match("^HTTP/1%.%d (%d+)") or ""), {}
  while status do
    local line = socket:receive("*l")
    if line == "" then return status, headers end
    if not line then return nil end
    local name, value = line:match("^([^:]+):%s*(.*)")
    headers[#headers + 1] = { name = name:lower(), value = value }
  end
end

local function exchange(address, request, reads_body)
  local socket, status, headers = core.tcp(), 100, nil
  socket:settimeout(65)
  if not socket:connect(address) or not socket:send(request) then status = nil end
  while status and status < 200 do status, headers = read_head(socket) end
  local body = status and reads_body and socket:receive("*a")
  socket:close()
  return status, headers, body
end

local function cache_seconds(durations, status, headers)
  for _, header in ipairs(headers) do
    local is_private = header.name == "cache-control" and (header.value:find("no%-") or header.value:find("private"))
    if is_private or header.name == "set-cookie" then return nil end
  end
  return tonumber(durations:match(status .. "=(%d+)") or durations:match("any=(%d+)") or "")
end

local auth_cache, auth_cache_count = {}, 0

local function cached_exchange(txn, address, request)
  local key = txn:get_var("txn.auth_cache_key")
  local cached = key and auth_cache[key]
  if cached and core.now().sec < cached.expiry then return cached.status, cached.headers end
  local status, headers = exchange(address, request)
  local seconds = key and status and cache_seconds(txn:get_var("txn.auth_cache_durations"), status, headers)
  if seconds then
    if auth_cache_count >= 10000 then auth_cache, auth_cache_count = {}, 0 end
    auth_cache[key] = { status = status, headers = headers, expiry = core.now().sec + seconds }
    auth_cache_count = auth_cache_count + 1
  end
  return status, headers
end

core.register_action("check-request", { "http-req" }, function(txn, address, backend, method, names, added_names)
  local status, headers = cached_exchange(txn, address, auth_request(txn, backend, method, added_names))
  if not status then return end
  local passed, cookies = {}, 0
  for name in names:gmatch("[^,]+") do passed[name:gsub("_", "-")] = true end
  for name in pairs(txn.http:req_get_headers()) do
    if passed[name:gsub("_", "-")] then txn.http:req_del_header(name) end
  end
  for _, header in ipairs(headers) do
    if passed[header.name:gsub("_", "-")] then txn.http:req_add_header(header.name, header.value) end
    if header.name == "www-authenticate" and status == 401 then txn:set_var("txn.auth_challenge", header.value) end
    if header.name == "set-cookie" and cookies < ${authCookiesMax} then
      cookies = cookies + 1
      txn:set_var("txn.auth_cookie" .. cookies, header.value)
    end
  end
  txn:set_var("txn.auth_status", status)
end, 5)`;

/** HAProxy's reply must fit into one buffer. */
const errorPageBytesMax = 240 * 1024;

/** Replaces a response with that of another backend. With HTTP/1.0, the body arrives without chunks. */
const fetchErrorPage = `local framing = {
  connection = true, ["content-length"] = true, ["transfer-encoding"] = true, upgrade = true, expect = true,
  ["x-code"] = true, ["${authHeader}"] = true,
}

core.register_action("fetch-error-page", { "http-res" }, function(txn, address, backend)
  local lines = {
    txn:get_var("txn.error_request") .. " HTTP/1.0", "content-length: 0", "x-code: " .. txn.sf:status(),
    "${authHeader}: " .. backend,
  }
  for line in txn:get_var("txn.error_headers"):gmatch("[^\\r\\n]+") do
    if not framing[line:match("^[^:]*")] then lines[#lines + 1] = line end
  end
  local status, headers, body = exchange(address, table.concat(lines, "\\r\\n") .. "\\r\\n\\r\\n", true)
  if not status or #(body or "") > ${errorPageBytesMax} then return end
  local reply = txn:reply({ status = status, body = body or "" })
  for _, header in ipairs(headers) do
    if not framing[header.name] then reply:add_header(header.name, header.value) end
  end
  txn:done(reply)
end, 2)`;

/** OpenSSL has verified the chain. HAProxy has no option for its length, so the script counts the certificates. */
const checkCertificate = `local function der_items(bytes)
  local items, at = {}, 1
  while at < #bytes do
    local length, start = bytes:byte(at + 1), at + 2
    if length > 127 then length, start = string.unpack(">I" .. (length - 128), bytes, start) end
    items[#items + 1] = { tag = bytes:byte(at), body = bytes:sub(start, start + length - 1) }
    at = start + length
  end
  return items
end

local function count_intermediates(chain)
  local count = 0
  for _, certificate in ipairs(der_items(chain)) do
    local fields = der_items(der_items(certificate.body)[1].body)
    local issuer = fields[1].tag == 0xa0 and 4 or 3
    if fields[issuer].body ~= fields[issuer + 2].body then count = count + 1 end
  end
  return count
end

local function verify(txn, ca, depth)
  if txn:get_var("txn.client_ca") ~= ca then return "FAILED:unknown CA" end
  for _, fetch in ipairs({ "ssl_c_verify", "ssl_c_err", "ssl_c_ca_err" }) do
    local code = txn.f[fetch](txn.f)
    if code ~= 0 then return "FAILED:X.509 error " .. tostring(code) end
  end
  if count_intermediates(txn.f:ssl_c_chain_der() or "") > depth then return "FAILED:certificate chain too long" end
  return "SUCCESS"
end

core.register_action("check-certificate", { "http-req" }, function(txn, ca, depth, passes)
  local certificate = txn.f:ssl_c_der()
  txn:set_var("txn.client_verify", certificate and verify(txn, ca, tonumber(depth)) or "NONE")
  if not certificate or passes ~= "true" then return end
  local lines = txn.c:base64(certificate):gsub(("."):rep(64), "%0\\n"):gsub("\\n?$", "\\n", 1)
  local pem = "-----BEGIN CERTIFICATE-----\\n" .. lines .. "-----END CERTIFICATE-----\\n"
  txn.http:req_set_header("ssl-client-cert", escape(pem, "[^%w-]"))
end, 3)`;

const parts = [
  mirrorScript,
  normalizePath,
  limitRequests,
  limitBody,
  deadline,
  checkPassword,
  checkRequest,
  fetchErrorPage,
  checkCertificate,
];

export const luaScript = `${parts.join('\n\n')}\n`;
