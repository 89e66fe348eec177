-- Each line is a script whose reply must be that of Redis.
return 3.99
return -3.99
return true
return false
return nil
return function() end
return {1/0, 0/0, 1e20}
return {1,2,nil,4}
return {1,2,3.7,'x'}
return {a=1}
return {false,true}
return {err='MY bad'}
return {ok='fine'}
return {ok='x',err='both'}
return {err=5}
return {{err='inner'},1}
return {double=3.5}
return {{double=1/0},{double=0.1},{big_number='12\n3'},{set={a=1}}}
return {map={a=1}}
return {verbatim_string={format='md',string='abc'}}
return {err='line\r\nbreak'}
return {{err='-a\0b'},{err='a\r\n'},{err=''},{ok='a\nb\0c'}}
return setmetatable({},{__index=function(t,k) error('x') end})
return redis.error_reply('bad thing')
return redis.error_reply('')
return {redis.error_reply(),redis.error_reply(1),redis.error_reply('-foo'),redis.status_reply()}
return {redis.error_reply('-foo bar\r\n'),redis.error_reply('a \r\nb\0c')}
return {redis.call('GET','nokey') == false, redis.call('MGET','nokey')[1] == false}
redis.setresp(3) return {true, false, redis.call('get','nokey') == nil}
redis.call('SET','k',0.1) return redis.call('GET','k')
return {redis.call('echo',2^53), redis.call('echo',1e20), redis.call('echo',-0.0)}
return {tostring(0.1),tostring(1/3),tostring(1e14),tostring(1e15),tostring(3.0),2^31 .. ''}
return tostring(-0.0)
return redis.call('SET','k',true)
return redis.call('SET','k',nil)
return redis.call('SET','k',{})
return redis.call()
return redis.pcall()
return redis.call('NOSUCH')
return redis.call('GET')
return redis.call('client')
return redis.call('client','nosuch')
return redis.pcall('NOSUCH')
return cjson.encode({redis.pcall('NOSUCH'), redis.pcall('get',{}), redis.pcall('incrby','k','x')})
return {pcall(redis.call,'NOSUCH')}
return {xpcall(function() redis.call('NOSUCH') end, type)}
return redis.call('SUBSCRIBE','x')
return redis.call('MULTI')
return redis.call('EVAL','return 1',0)
return #redis.call('time')
redis.call('set','kept',1) error('after a write')
return redis.call('get','kept')
error('boom')
error('boom',0)
error({err='MY boom'})
error()
error(5)
error(true)
error({err=5})
error('a\0b')
return 1 +
x = 1
KEYS = {}
string.foo = 1
redis.call = nil
rawset(_G,'x',1)
KEYS[1]='a' return KEYS
return KEYS
return x
return io
return print
return require
return debug
return getfenv
return rawget(_G,'x')
return loadstring('return 1+1')()
return {loadstring('\27Lua')}
loadstring('redis.call("x")')()
return select('#', unpack({},1,7990))
return unpack({},1,8000)
local function f() return 1 + f() end return {pcall(f)}
return {loadstring(string.rep('do ',250) .. string.rep('end ',250))}
return #{1,2,nil,4}
return #setmetatable({},{__len=function() return 5 end})
for k in pairs(setmetatable({},{__pairs=error})) do return k end
return '\x41'
goto done
return 7 // 2
return 1 << 2
return {string.rep('ab',3,','), #string.format('%s','a\0b'), string.format('%d',42.9)}
return string.format('%s',nil)
return string.format('%s',{})
math.randomseed(42) return math.random(1000000)
return {bit.bnot(0), bit.lshift(1,31), bit.rshift(-1,1), bit.tohex(255)}
return {cjson.encode({}),cjson.encode({1,nil,3}),cjson.encode({1,a=2}),cjson.encode({[5]=1})}
return cjson.encode({[1]=1,[100]=3})
return cjson.encode(0/0)
return cjson.encode({2^53, 1e14, 'a/b', '\127', '\255'})
return {cjson.encode(cjson.decode('[]')), type(cjson.decode('[null]')[1]), not cjson.null}
return {cjson.decode('[0x10]'), cjson.decode('[nan]')}
return cjson.decode('')
return cjson.decode(string.rep('[',1001) .. string.rep(']',1001))
return {cmsgpack.pack({}),cmsgpack.pack({1,nil,3}),cmsgpack.pack(1.5,0.1,300)}
return {{struct.unpack('>I2i4','\0\1\255\255\255\254')}, {cmsgpack.unpack_one('\1\2')}}
return {redis.sha1hex(''), redis.sha1hex({}), redis.sha1hex(1.5)}
return redis.sha1hex()
redis.log()
redis.log('a','b')
redis.log(9,'b')
return redis.log(redis.LOG_DEBUG,'b',{})
redis.setresp()
redis.setresp(4)
redis.set_repl()
redis.set_repl(9)
return {redis.replicate_commands(), redis.breakpoint(), redis.set_repl(redis.REPL_ALL)}
return {redis.REPL_NONE,redis.REPL_AOF,redis.REPL_SLAVE,redis.REPL_REPLICA,redis.LOG_WARNING}
local t = {} for k in pairs(redis) do t[#t + 1] = not (k:find('^VALKEY') or k == 'SERVER_NAME') and k or nil end table.sort(t) return t
return {redis.acl_check_cmd('get'), redis.acl_check_cmd('get','a')}
return redis.acl_check_cmd()
return redis.acl_check_cmd('nosuch')
local t = {} for i, n in ipairs({0/0, 1/0, 1/(-1/0), 1e17, 2^62, 2^63, 1e21, 1e-5, 1767225600.123, 1/3e9}) do t[i] = {redis.call('echo', n), {double = n}} end return t
