/**
 * Copies requests to mirrors. The action records the head at its place among the rules, and the filter adds the body as
 * it flows. A task sends each copy, so the client never waits. HAProxy's own client knows only five methods.
 */

/** A mirror that falls further behind loses the request. */
const backlogBytesMax = 64 * 1024 * 1024;
const timeoutSeconds = 60;

const recordHead = `local hop_headers = {
  connection = true, ["transfer-encoding"] = true, upgrade = true, expect = true, te = true,
}

core.register_action("mirror", { "http-req" }, function(txn, address)
  local lines = { txn.sf:method() .. " " .. txn.sf:pathq() .. " HTTP/1.1", "connection: close" }
  for name, values in pairs(txn.http:req_get_headers()) do
    if not hop_headers[name] then
      for index = 0, #values do lines[#lines + 1] = name .. ": " .. values[index] end
    end
  end
  local count = (txn:get_var("txn.mirror_count") or 0) + 1
  txn:set_var("txn.mirror_count", count)
  txn:set_var("txn.mirror_address" .. count, address)
  txn:set_var("txn.mirror_head" .. count, table.concat(lines, "\\r\\n") .. "\\r\\n")
end, 1)`;

const sendCopy = `-- Returns the next part of the body, which is empty at its end, or nil if the request was aborted.
local function next_part(copy)
  local deadline = core.now().sec + ${timeoutSeconds}
  while copy.state == "open" and #copy.parts == 0 do
    if core.now().sec > deadline then return nil end
    core.msleep(5)
  end
  if copy.state == "aborted" then return nil end
  local parts = copy.parts
  copy.parts, copy.bytes = {}, 0
  return table.concat(parts)
end

local function send_copy(copy, socket)
  local part = next_part(copy)
  if not part or not socket:connect(copy.address) then return end
  local is_chunked = part ~= "" and not copy.head:find("\\r\\ncontent-length:", 1, true)
  if not socket:send(copy.head .. (is_chunked and "transfer-encoding: chunked\\r\\n" or "") .. "\\r\\n") then return end
  while part ~= "" do
    if not socket:send(is_chunked and ("%x\\r\\n"):format(#part) .. part .. "\\r\\n" or part) then return end
    part = next_part(copy)
    if not part then return end
  end
  if is_chunked then socket:send("0\\r\\n\\r\\n") end
  socket:receive("*l")
end

local function start_copy(address, head)
  local copy = { address = address, head = head, state = "open", parts = {}, bytes = 0 }
  core.register_task(function()
    local socket = core.tcp()
    socket:settimeout(${timeoutSeconds})
    send_copy(copy, socket)
    copy.state, copy.parts = "aborted", {}
    socket:close()
  end)
  return copy
end`;

const copyBody = `local MirrorBody = { id = "mirror-body", flags = filter.FLT_CFG_FL_HTX }
MirrorBody.__index = MirrorBody

function MirrorBody:new() return setmetatable({ copies = {} }, MirrorBody) end

function MirrorBody:finish(state)
  for _, copy in ipairs(self.copies) do
    if copy.state == "open" then copy.state = state end
  end
end

function MirrorBody:http_headers(txn, message)
  if message:is_resp() then return end
  for index = 1, txn:get_var("txn.mirror_count") or 0 do
    self.copies[index] = start_copy(txn:get_var("txn.mirror_address" .. index), txn:get_var("txn.mirror_head" .. index))
  end
  if #self.copies > 0 then filter.register_data_filter(self, message.channel) end
end

function MirrorBody:http_payload(txn, message)
  local part = message:body(0, -1) or ""
  for _, copy in ipairs(self.copies) do
    if copy.state == "open" and part ~= "" then
      copy.parts[#copy.parts + 1], copy.bytes = part, copy.bytes + #part
      if copy.bytes > ${backlogBytesMax} then copy.state, copy.parts = "aborted", {} end
    end
  end
end

function MirrorBody:http_end(txn, message)
  if not message:is_resp() then self:finish("complete") end
end

function MirrorBody:end_analyze() self:finish("aborted") end

core.register_filter("mirror-body", MirrorBody, function(class) return class end)`;

export const mirrorScript = [recordHead, sendCopy, copyBody].join('\n\n');
