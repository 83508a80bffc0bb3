-- Sends a request with a new number between its two parts each time.
local head, tail, i = nil, nil, 0

function init(args)
  head, tail, i = args[1], args[2], tonumber(args[3])
end

function request()
  i = i + 1
  return head .. i .. tail
end
